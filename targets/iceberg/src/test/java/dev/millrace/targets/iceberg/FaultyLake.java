package dev.millrace.targets.iceberg;

import dev.millrace.model.Namespace;
import dev.millrace.targets.Target;
import dev.millrace.targets.iceberg.storage.Unchecked;
import dev.millrace.targets.iceberg.table.RowFormat;
import dev.millrace.testing.faults.FaultyTarget;
import dev.millrace.testing.faults.HttpFaults;
import java.util.Collection;
import org.bson.BsonDocument;

/** A warehouse whose catalog or storage is behind a proxy. */
record FaultyLake(TestLake lake, RestServer catalog, HttpFaults proxy) implements FaultyTarget {
  @Override
  public Target target() {
    return lake.target("commit_interval: 100ms");
  }

  @Override
  public Collection<BsonDocument> documents(Namespace collection) {
    return lake.column(collection.collection(), RowFormat.DOCUMENT).stream()
        .map(it -> BsonDocument.parse(it.toString()))
        .toList();
  }

  @Override
  public void close() {
    lake.close();
    proxy.close();
    Unchecked.close(catalog);
  }
}
