package dev.millrace.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.millrace.cli.Ran;
import dev.millrace.cli.common.ExitCode;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.SystemTest;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** One command has both {@code --collections} and {@code --views}. */
@NeedsServers
@SystemTest
class ViewsWithCollectionsTest extends CopyFixture {
  private static final String[] BOTH = {"--collections=*", "--views=names"};

  @BeforeEach
  void createView() {
    source.createView("names", "users", List.of());
  }

  @Test
  void continuesSeparateCopiesAndIsContinuedByThem() throws SQLException {
    copied();
    copied("--views=names");
    source.getCollection("users").insertOne(document(3, "Grace"));

    assertThat(copied(BOTH)).contains("0 documents and 2 changes").doesNotContain("Skipped");

    assertThat(sql("SELECT name FROM names")).contains("Grace");
    assertThat(copied()).contains("0 documents and 0 changes");
    assertThat(copied("--views=names")).contains("0 documents and 0 changes").startsWith("view ");
  }

  @Test
  void otherCommandsCoverBothPipelinesOrNameTheArgumentsOfEach() throws SQLException {
    String[] named = {"--collections=users", "--views=names", "--pipeline=mine"};
    assertThat(copied(named)).containsOnlyOnce("Copied").contains("4 documents");
    sql("DELETE FROM names");

    Ran verify = run("verify", named);

    assertThat(verify.code()).isEqualTo(ExitCode.FAILED);
    assertThat(verify.err())
        .contains("in 1 collection", "in 1 view", "--views=names --pipeline=mine-view-names`")
        .doesNotContain("not compared");
    assertThat(run("check", named).out()).contains("pipeline mine\n", "pipeline mine-view-names\n");
    assertThat(run("status", named[0], named[1], named[2], "--json").out())
        .hasLineCount(1)
        .contains("\"mine\"", "\"mine-view-names\"");
    assertThat(run("pause", named).err())
        .contains("--collections=users --pipeline=mine\n", "--pipeline=mine-view-names");
  }

  @Test
  void copiesNothingUnlessBothPipelinesCanBegin() throws SQLException {
    assertThat(failed(ExitCode.FAILED, "--collections=users", "--views=misspelt"))
        .contains("misspelt");
    assertThat(sql("SELECT name FROM sqlite_master")).doesNotContain("users");

    copied("--views=names", "--pipeline", database);
    assertThat(failed(ExitCode.USAGE, BOTH)).contains("already has the views");
  }

  @Test
  void followingEndsWhenTheViewsStopAlthoughACollectionIsBlocked() throws SQLException {
    usePostgres();
    copied(BOTH);
    sql("ALTER TABLE orders RENAME COLUMN id TO other");
    source.getCollection("orders").insertOne(document(3, "Tea"));
    source.getCollection("users").insertOne(document(3, "Grace"));
    CompletableFuture<Ran> following =
        CompletableFuture.supplyAsync(() -> run("copy", BOTH[0], BOTH[1], "--follow"));
    await().until(() -> following.isDone() || sql("SELECT name FROM names").contains("Grace"));

    sql("UPDATE millrace_state SET term = term + 1 WHERE pipeline LIKE '%-view-%'");
    source.getCollection("users").insertOne(document(4, "Edsger"));

    assertThat(following.join().err()).contains("MR-FENCED").doesNotContain("Following");
  }

  @Test
  void aSkippedViewHasOneCure() {
    String cure = "name it in --views, or in the `views` of a separate pipeline";
    copied();

    assertThat(run("check").out()).contains(cure).doesNotContain("--scan");
    assertThat(Ran.with(Map.of(), List.of("explain", "MR-SOURCE-NO-STREAM")).out())
        .containsIgnoringWhitespaces(cure);
    assertThat(run("verify").err()).contains("needs --views: " + database + ".names\n");
  }
}
