package dev.millrace.bench.benchmarks;

import com.mongodb.WriteConcern;
import com.mongodb.client.MongoCollection;
import dev.millrace.bench.process.Jvm;
import dev.millrace.bench.process.Program;
import dev.millrace.bench.process.SqlitePipeline;
import dev.millrace.json.CanonicalKey;
import dev.millrace.lab.MongoServers;
import dev.millrace.lab.ProcStat;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt64;
import org.bson.RawBsonDocument;

/** One round of {@link CollectionsBench} for one database, step by step, into a new SQLite file. */
final class CollectionsRun implements AutoCloseable {
  /** The number of collections that get writes. */
  static final int WRITTEN = 10;

  private static final int AT_ONCE = 100;
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  private final MongoServers mongo;
  private final String database;
  private final SqlitePipeline pipeline;

  CollectionsRun(MongoServers mongo, String database) throws IOException {
    this.mongo = mongo;
    this.database = database;
    this.pipeline = new SqlitePipeline(mongo.uri(database));
  }

  /**
   * Takes the first snapshot; returns its seconds.
   *
   * @param shapes what the written collections begin with, so that inserts bring no new columns
   */
  double snapshot(List<RawBsonDocument> shapes) throws Exception {
    for (int i = 0; i < WRITTEN; i++) {
      collection(i).drop();
      collection(i).insertMany(shapes);
    }
    return pipeline.snapshot().seconds();
  }

  /** Adds the other run's tables to this file. Millrace does not use them. */
  void addTablesOf(CollectionsRun other) throws SQLException {
    pipeline.addTablesOf(other.pipeline);
  }

  /** Measures from a start until the document that waited for it is readable. */
  BsonDocument restart(RawBsonDocument waiting) throws Exception {
    collection(0).insertOne(waiting);
    Program program = pipeline.following();
    try (Connection target = pipeline.connect();
        PreparedStatement find = find(target)) {
      long started = System.nanoTime();
      Process process = program.start();
      try {
        return run(1, await(waiting, find, program, process) - started);
      } finally {
        Jvm.stop(process);
      }
    }
  }

  /** Measures all documents but the first, which shows that Millrace runs. */
  BsonDocument inserts(List<RawBsonDocument> documents) throws Exception {
    collection(0).insertOne(documents.getFirst());
    Program program = pipeline.following();
    try (Connection target = pipeline.connect();
        PreparedStatement find = find(target)) {
      Process process = program.start();
      try {
        long running = await(documents.getFirst(), find, program, process);
        insert(documents.subList(1, documents.size()));
        long delivered = await(documents.getLast(), find, program, process);
        return run(documents.size() - 1, delivered - running)
            .append("rss", new BsonInt64(ProcStat.peakBytes(process.pid())));
      } finally {
        Jvm.stop(process);
      }
    }
  }

  private static BsonDocument run(long events, long nanos) {
    return new BsonDocument("events", new BsonInt64(events))
        .append("seconds", new BsonDouble(nanos / 1e9));
  }

  /** Call this before Millrace starts, because it makes SQLite parse all table definitions. */
  private static PreparedStatement find(Connection target) throws SQLException {
    return target.prepareStatement("SELECT 1 FROM c0 WHERE id = ?");
  }

  /** Inserts into the collections in turn, and the last document into the first collection. */
  private void insert(List<RawBsonDocument> documents) {
    for (int from = 0; from < documents.size(); from += AT_ONCE) {
      int to = Math.min(documents.size(), from + AT_ONCE);
      int number = to == documents.size() ? 0 : from / AT_ONCE % WRITTEN;
      collection(number).insertMany(documents.subList(from, to));
    }
  }

  /** Waits until the document is readable, and returns {@link System#nanoTime} of that moment. */
  private static long await(
      BsonDocument document, PreparedStatement find, Program program, Process process)
      throws Exception {
    find.setString(1, CanonicalKey.of(document.getObjectId("_id")));
    for (long start = System.nanoTime(); System.nanoTime() - start < DEADLINE.toNanos(); ) {
      try (ResultSet row = find.executeQuery()) {
        if (row.next()) {
          return System.nanoTime();
        }
      }
      program.requireAlive(process);
      Thread.sleep(5);
    }
    throw new IOException("a document did not arrive; Millrace's log:\n" + program.logTail());
  }

  private MongoCollection<RawBsonDocument> collection(long number) {
    return collection(mongo, database, number);
  }

  static MongoCollection<RawBsonDocument> collection(
      MongoServers mongo, String database, long number) {
    return mongo
        .client()
        .getDatabase(database)
        .getCollection("c" + number, RawBsonDocument.class)
        .withWriteConcern(WriteConcern.W1);
  }

  @Override
  public void close() throws IOException {
    pipeline.close();
  }
}
