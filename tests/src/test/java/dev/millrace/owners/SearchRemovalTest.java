package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.lab.SearchServer;
import dev.millrace.targets.opensearch.LiveSearch;
import dev.millrace.testing.RepeatsInherited;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

@RepeatsInherited(
    except = {
      "anInstanceThatCannotBeAskedWritesNothingAfterwards",
      "keptRowsAndPrivateFieldsStayProtectedAgainstAnyName",
      "theFileOfANeighbourLeadsToTheRecordsAndTheNeighbourKeepsItsOwn"
    })
class SearchRemovalTest extends OwnedRemovalCases {
  @AutoClose private final LiveSearch search = new LiveSearch(SearchServer.Product.OPENSEARCH);

  @Override
  String sink() {
    return "type: opensearch, url: '%s', prefix: %s".formatted(search.url, search.prefix);
  }

  @Override
  void execute(String command) {
    search.call(command.replace("/" + search.prefix, "~"));
  }

  @Override
  boolean hasCommitPoint() {
    search.call("POST ~millrace_commits/_refresh");
    return !search.ids("millrace_commits").isEmpty();
  }

  @Test
  void aPositionThatHasMovedIsDeletedInBothPlacesAndTheOldAliasIsGone() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    Path file = folder.resolve("positions.db");
    pipeline(name, "", "", ", checkpoint: 'file:%s'".formatted(file))
        .start()
        .awaitConsistent()
        .close();
    Neighbour moved =
        pipeline(name, "", "", ", checkpoint: {store: sink, earlier_file: '%s'}".formatted(file));
    moved.start().close();
    String aliases = search.call("GET ~orders/_alias").toString();

    remove(moved);

    try (CheckpointStore both = moved.store()) {
      assertThat(both.read().orElseThrow().checkpoint()).isEmpty();
    }
    assertThat(search.call("GET ~orders/_alias").toString()).isNotEqualTo(aliases);
  }
}
