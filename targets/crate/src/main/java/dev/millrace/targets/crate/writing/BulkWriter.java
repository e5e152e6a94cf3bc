package dev.millrace.targets.crate.writing;

import dev.millrace.model.MillraceException;
import dev.millrace.table.RowVersion;
import dev.millrace.targets.crate.client.CrateClient;
import dev.millrace.targets.crate.client.CrateDiagnoses;
import dev.millrace.targets.crate.client.CrateError;
import dev.millrace.targets.crate.client.CrateFailures;
import dev.millrace.targets.crate.client.Reply;
import dev.millrace.targets.crate.client.Request;
import dev.millrace.targets.crate.tables.CrateTable;
import dev.millrace.targets.crate.tables.Document;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes documents that need no new columns, in bulk requests, two at a time. It never replaces a
 * row with a newer version. If one row makes a whole request fail, the request is split until that
 * row is alone.
 *
 * <p>Snapshot rows are first tried as plain inserts, which cost the server less. Rows that are not
 * stored, because they exist or have a rejected value, are sent again as upserts. All later rows of
 * the table then use upserts too.
 *
 * <p>The documents of a partitioned table are passed to {@code PartitionedRows} instead.
 */
public final class BulkWriter {
  private static final int MAX_ROWS = 1_000;
  private static final int MAX_BYTES = 4 << 20;

  /**
   * The server processes one request while the next arrives. More than two were measured to be no
   * faster.
   */
  private static final int MAX_IN_FLIGHT = 2;

  private final CrateClient client;
  private final CrateTable table;
  private boolean triesInserts = true;

  public BulkWriter(CrateClient client, CrateTable table) {
    this.client = client;
    this.table = table;
  }

  /** A rejected document, with the server's reason. */
  public record Rejection(Document document, String reason) {}

  private record Sent(CrateClient.Pending pending, List<Document> documents, boolean isInsert) {}

  /**
   * Writes the documents, and returns those that the table rejected.
   *
   * @param documents must have distinct ids
   */
  public List<Rejection> write(List<Document> documents) {
    Requests requests = new Requests();
    documents.forEach(requests::add);
    return requests.await();
  }

  /**
   * Writes stored rows again, each without the fields that the table rejects. Returns false if it
   * rejects a whole row, which then stays as it is.
   */
  public boolean rewrite(List<Document> rows) {
    List<Document> parts = write(rows).stream().map(this::acceptedPart).toList();
    List<Document> withData = parts.stream().filter(it -> it.data() != null).toList();
    return write(withData).isEmpty() && withData.size() == parts.size();
  }

  /** Returns the part of a rejected document that the table accepts. The caller must write it. */
  Document acceptedPart(Rejection rejection) {
    return new RejectedFields(
            rejection.document(),
            table.data(),
            it -> write(List.of(it)).stream().map(Rejection::reason).findAny())
        .acceptedPart(rejection.reason());
  }

  /** Sends each request when it is full, so the server works while the caller prepares more. */
  final class Requests {
    private final List<Rejection> rejected = new ArrayList<>();
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private List<Document> filling = new ArrayList<>();
    private long bytes;

    /** Each id may be added only once. */
    void add(Document document) {
      if (filling.size() == MAX_ROWS || bytes + document.bytes() > MAX_BYTES) {
        flush();
      }
      filling.add(document);
      bytes += document.bytes();
    }

    private void flush() {
      if (filling.isEmpty()) {
        return;
      }
      if (table.isPartitioned()) {
        rejected.addAll(new PartitionedRows(client, table).write(filling));
      } else {
        begin();
      }
      filling = new ArrayList<>();
      bytes = 0;
    }

    private void begin() {
      boolean isInsert =
          triesInserts && filling.stream().allMatch(it -> RowVersion.isOfSnapshot(it.version()));
      byte[] body = body(isInsert ? table.insertIfAbsent() : table.upsert(), filling);
      if (inFlight.size() == MAX_IN_FLIGHT) {
        finishOldest();
      }
      inFlight.addLast(new Sent(client.begin(body), filling, isInsert));
    }

    private void finishOldest() {
      try {
        finish(inFlight.removeFirst(), rejected);
      } catch (MillraceException e) {
        // Wait for the requests in flight before throwing. One that the server ran late could
        // restore a row that has been deleted in the meantime.
        inFlight.forEach(sent -> client.await(sent.pending()));
        throw e;
      }
    }

    /** Sends the rest, and waits for all answers. */
    List<Rejection> await() {
      flush();
      while (!inFlight.isEmpty()) {
        finishOldest();
      }
      return rejected;
    }
  }

  private Sent send(List<Document> documents) {
    return new Sent(client.begin(body(table.upsert(), documents)), documents, false);
  }

  private byte[] body(String statement, List<Document> documents) {
    List<@Nullable Object[]> rows = new ArrayList<>(documents.size());
    documents.forEach(document -> rows.add(document.row(table)));
    return Request.bulk(statement, rows);
  }

  private void finish(Sent sent, List<Rejection> rejected) {
    List<Document> documents = sent.documents();
    Reply reply;
    try {
      reply =
          client.finish(
              sent.pending(),
              "writing to",
              table.name(),
              it -> it.hasNoReason() || CrateDiagnoses.namesValue(it));
    } catch (MillraceException e) {
      if (documents.size() == 1 || !e.failure().code().equals(CrateFailures.TOO_LARGE)) {
        throw e;
      }
      split(documents, rejected);
      return;
    }
    Optional<CrateError> requestError = reply.error();
    if (sent.isInsert()) {
      upsertRest(documents, reply, rejected);
    } else if (requestError.isEmpty()) {
      List<Document> again = rejectedWithoutReason(documents, reply, rejected);
      for (int from = 0; from < again.size(); from += CrateError.MAX_ROW_REASONS) {
        finish(
            send(again.subList(from, Math.min(from + CrateError.MAX_ROW_REASONS, again.size()))),
            rejected);
      }
    } else if (documents.size() == 1) {
      rejected.add(new Rejection(documents.getFirst(), requestError.get().summary()));
    } else {
      split(documents, rejected);
    }
  }

  private void split(List<Document> documents, List<Rejection> rejected) {
    int half = documents.size() / 2;
    finish(send(documents.subList(0, half)), rejected);
    finish(send(documents.subList(half, documents.size())), rejected);
  }

  private void upsertRest(List<Document> documents, Reply toInserts, List<Rejection> rejected) {
    List<Document> rest =
        IntStream.range(0, documents.size())
            .filter(row -> !toInserts.isWritten(row))
            .mapToObj(documents::get)
            .toList();
    if (!rest.isEmpty()) {
      triesInserts = false;
      finish(send(rest), rejected);
    }
  }

  /**
   * Adds the documents that failed in this reply to {@code rejected}. If the request had more rows
   * than CrateDB gives reasons for, returns those without a reason instead of adding them, so that
   * the caller sends them again in smaller requests.
   */
  private List<Document> rejectedWithoutReason(
      List<Document> documents, Reply reply, List<Rejection> rejected) {
    List<Document> withoutReason = new ArrayList<>();
    for (int i = 0; i < documents.size(); i++) {
      Document document = documents.get(i);
      Optional<CrateError> error = reply.errorOf(i);
      if (error.isEmpty()) {
        continue;
      }
      if (!error.get().hasNoReason()) {
        rejected.add(new Rejection(document, error.get().summary()));
      } else if (documents.size() > CrateError.MAX_ROW_REASONS) {
        withoutReason.add(document);
      } else {
        // Send the document again on its own to learn why it was rejected: CrateDB 5.7 gives a
        // reason only for a single statement, not for a bulk request.
        new SingleRowWriter(client, table)
            .upsert(document)
            .ifPresent(reason -> rejected.add(new Rejection(document, reason)));
      }
    }
    return withoutReason;
  }
}
