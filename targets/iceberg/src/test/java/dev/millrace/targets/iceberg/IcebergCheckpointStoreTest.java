package dev.millrace.targets.iceberg;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import dev.millrace.sink.Sink;
import dev.millrace.targets.SinkContext;
import dev.millrace.targets.iceberg.commit.LakeState;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.targets.iceberg.table.Snapshots;
import dev.millrace.targets.iceberg.table.StoredJson;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.TargetStoreContractTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.GenericRecord;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.expressions.Expressions;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@GuardsData
class IcebergCheckpointStoreTest extends TargetStoreContractTest {
  @TempDir Path folder;

  @Override
  protected CheckpointStore openStore(String pipeline) {
    return new TestLake(folder).target("").parts().positions().orElseThrow().open(pipeline);
  }

  @Override
  protected void writeNewerFormat(String pipeline) {
    try (TestLake lake = new TestLake(folder)) {
      Table state = lake.table("millrace_state_" + pipeline);
      Record row = GenericRecord.create(state.schema()).copy("document", "{\"format\": 2}");
      state
          .newOverwrite()
          .overwriteByRowFilter(Expressions.alwaysTrue())
          .addFile(TestLake.foreignFile(state, List.of(row)))
          .commit();
    }
  }

  @Override
  protected Sink openSink(String pipeline) {
    return new CommittingSink(
        new IcebergSink(
            new TestLake(folder).target("").settings(),
            SinkContext.of(pipeline),
            InstantSource.system()));
  }

  @Override
  protected ThrowingCallable backUp() throws Exception {
    String name = "millrace_state_" + PIPELINE;
    long snapshot;
    try (TestLake lake = new TestLake(folder)) {
      snapshot = Snapshots.currentId(lake.table(name));
    }
    return () -> {
      try (TestLake lake = new TestLake(folder)) {
        lake.table(name).manageSnapshots().rollbackTo(snapshot).commit();
      }
    };
  }

  @Override
  protected long bytesWrittenBy(String pipeline, Runnable work) throws Exception {
    Set<Path> before = files();
    work.run();
    return files().stream()
        .filter(it -> !before.contains(it))
        .mapToLong(it -> it.toFile().length())
        .sum();
  }

  /**
   * The state is one compressed row. It must stay well below the 65 KB that the commits cost
   * anyway.
   */
  @Override
  protected long allowedExtraBytes() {
    return 30_000;
  }

  private Set<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(folder.resolve("lake"))) {
      return all.filter(Files::isRegularFile).collect(Collectors.toSet());
    }
  }

  @Override
  protected boolean isAnythingThere() {
    return Files.exists(folder.resolve("lake"));
  }

  @Test
  void storesTheProgressOfTheAuditAtTheLatestWhenItCloses() {
    Namespace first = new Namespace("shop", "a.b");
    Namespace second = new Namespace("shop", "c");
    try (IcebergCheckpointStore store = (IcebergCheckpointStore) open()) {
      Term term = store.begin(OWNER).term();
      store.saveAudit(term, second, "old");
      store.saveAudit(term, first, "new");
      store.saveAudit(term, second, null);
    }
    assertThat(((IcebergCheckpointStore) open()).readAudit()).isEqualTo(Map.of(first, "new"));
  }

  /** A renamed component of a record would change what is stored. */
  @Test
  void readsAndWritesTheFirstFormat() {
    String collection = "{'database':'d','collection':'c'}";
    String table =
        "{'collection':%s,'name':'c','id':'1','commit':'2','settings':'3','private_paths':['p']}"
            .formatted(collection);
    String contents =
        """
        {'tables':[%1$s],'suspended':[{'collection':%2$s,'reason':'r','time':4}],\
        'dead_letters':[{'collection':%2$s,'id':'5','version':'6','code':'7','reason':'r'}],\
        'commit_point':{'time':8,'consistent':true,'reason':'','excluded':[]}}\
        """
            .formatted(table, collection);
    String state =
        """
        {'term':1,'owner':{'instance':'i','address':'a'},'writer':'w','checkpoint':'','contents':%1$s,\
        'pending':{'id':'9','checkpoint':'','contents':%1$s,'drops':[%2$s],\
        'renames':[{'collection':%3$s,'table_id':'1','from':'a','to':'b'}],\
        'changes':[{'table':%2$s,'previous_commit':'0','begins_snapshot':true,'soft_deletes':true,\
        'files':['f'],'deletes':{'5':'6'},'sweep':'s'}]},'format':1}\
        """
            .formatted(contents, table, collection)
            .replace('\'', '"');
    String columns =
        "{'columns':[{'id':6,'field':'f','type':'TEXT','map':true,'settings':'s'}],'format':1}"
            .replace('\'', '"');

    assertThat(StoredJson.write(StoredJson.read(state, LakeState.class, ""))).isEqualTo(state);
    assertThat(StoredJson.write(StoredJson.read(columns, RowFormat.Columns.class, "")))
        .isEqualTo(columns);
  }
}
