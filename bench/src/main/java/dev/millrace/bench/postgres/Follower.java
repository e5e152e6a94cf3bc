package dev.millrace.bench.postgres;

import java.util.List;
import org.bson.types.ObjectId;

/** Processes that keep a table of orders up to date. */
interface Follower {
  /** The table has the columns {@code id} and {@code document}. */
  String table();

  /** The value of the column {@code id} for this order. */
  String key(ObjectId order);

  List<Long> pids();

  /** Fails unless the table has exactly the documents of the collection. */
  void verify() throws Exception;
}
