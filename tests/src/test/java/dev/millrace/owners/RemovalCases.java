package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.lab.Lab;
import dev.millrace.model.Failure;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code millrace remove} must do in every target that holds the documents. */
@NeedsServers
@GuardsData
abstract class RemovalCases {
  final String database = Lab.freshName("removal");
  final MongoDatabase source = Lab.mongo().client().getDatabase(database);

  /** No other test has this name, because some targets keep their terms in the shared source. */
  final String name = database;

  private final List<Neighbour> all = new ArrayList<>();

  @TempDir Path folder;

  /** The keys of {@code sink} in a file, which all pipelines of a test share. */
  abstract String sink();

  /** Runs a command that the report has printed, as a user would. */
  abstract void execute(String command) throws Exception;

  /** Whether the target has a commit point of the pipeline {@link #name}. */
  abstract boolean hasCommitPoint() throws Exception;

  @AfterEach
  void stopAll() {
    all.forEach(Neighbour::close);
    source.drop();
  }

  /** The further keys of the source, the sink and the pipeline each follow a comma. */
  Neighbour pipeline(String pipeline, String ofSource, String ofSink, String more)
      throws IOException {
    return neighbour(
        "{name: %s, source: {uri: '%s'%s}, sink: {%s%s}%s}"
            .formatted(pipeline, Lab.mongo().uri(database), ofSource, sink(), ofSink, more));
  }

  Neighbour pipeline(String pipeline, String ofSource) throws IOException {
    return pipeline(pipeline, ofSource, "", "");
  }

  Neighbour neighbour(String yaml) throws IOException {
    all.add(new Neighbour(folder, yaml));
    return all.getLast();
  }

  /** Runs the command with this pipeline's file, and returns its report. */
  static String remove(Neighbour file, String... arguments) {
    Ran ran =
        file.command(
            Stream.concat(Stream.of("remove", "--yes"), Stream.of(arguments))
                .toArray(String[]::new));
    assertThat(ran.code()).as(ran.out() + ran.err()).isZero();
    return ran.out();
  }

  static List<String> dropCommandsIn(String report) {
    return report
        .lines()
        .dropWhile(it -> !it.startsWith("To DELETE"))
        .skip(1)
        .takeWhile(it -> it.startsWith("  "))
        .map(String::strip)
        .toList();
  }

  void dropAsAdvised(String report) throws Exception {
    assertThat(dropCommandsIn(report)).as(report).isNotEmpty();
    for (String command : dropCommandsIn(report)) {
      execute(command);
    }
  }

  private static void assertExact(Neighbour pipeline, int orders) {
    pipeline.awaitConsistent().awaitRows("orders", orders).close();
    Ran verified = pipeline.command("verify");
    assertThat(verified.code()).as(verified.out() + verified.err()).isZero();
  }

  @Test
  void aLaterStartEndsExactWithItsTablesAndWithout() throws Exception {
    OwnerCases.insert(source, "orders", 0, 3);
    Neighbour shop = pipeline(name, "");
    assertThat(remove(shop)).contains("has no records");
    shop.start().awaitConsistent();
    await().ignoreExceptions().until(this::hasCommitPoint);
    shop.close();

    assertThat(remove(shop, "--dry-run")).contains("would delete");
    assertThat(hasCommitPoint()).isTrue();
    assertThat(remove(shop)).contains("orders", "the term");
    assertThat(remove(shop)).contains("no records that Millrace can delete");
    assertThat(hasCommitPoint()).isFalse();
    assertThat(shop.keys("orders")).hasSize(3);

    source.getCollection("orders").deleteOne(Filters.eq(0));
    OwnerCases.insert(source, "orders", 3, 5);
    assertExact(shop.start(), 4);

    dropAsAdvised(remove(shop));
    assertExact(shop.start(), 4);

    dropAsAdvised(remove(shop));
    assertThat(remove(shop))
        .contains("Deleted")
        .doesNotContain("data stays", "To DELETE", "protect");
    assertExact(shop.start(), 4);
  }

  @Test
  void anInstanceThatCannotBeAskedWritesNothingAfterwards() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    Neighbour frozen = pipeline(name, "").start().awaitConsistent();

    remove(frozen);
    OwnerCases.insert(source, "orders", 2, 3);

    assertThat(frozen.awaitStopped()).isInstanceOf(Failure.Fenced.class);
    assertThat(frozen.keys("orders")).hasSize(2);
    assertThat(hasCommitPoint()).isFalse();
  }

  @Test
  void aPipelineThatIsStartedDuringTheQuestionContinues() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    Neighbour shop = pipeline(name, "").start().awaitConsistent();
    await().ignoreExceptions().until(this::hasCommitPoint);
    shop.close();

    Ran refused = shop.commandConfirmedAfter(() -> shop.start().awaitConsistent(), "remove");

    assertThat(refused.code()).as(refused.toString()).isEqualTo(ExitCode.RUNNING);
    assertThat(refused.err()).contains("has changed nothing");
    OwnerCases.insert(source, "orders", 2, 3);
    assertExact(shop, 3);
  }
}
