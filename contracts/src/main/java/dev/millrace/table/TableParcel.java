package dev.millrace.table;

import dev.millrace.deadletters.RetriedDocuments;
import dev.millrace.json.BsonBytes;
import dev.millrace.json.JsonBuffer;
import dev.millrace.json.JsonMode;
import dev.millrace.json.MalformedBsonException;
import dev.millrace.model.Change;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.ClusterTime;
import dev.millrace.model.Event;
import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import dev.millrace.sink.batch.CountingParcel;
import dev.millrace.sink.batch.Delivery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A batch for a target with tables. It converts changes to {@code TableStep}s, and keeps only the
 * last state of each document in a step. If a collection has a history table, a document's second
 * change begins a new step, so that each state is written.
 */
public final class TableParcel extends CountingParcel {
  /**
   * Large enough that the disk sync at the end of a batch costs little. The next batch is converted
   * meanwhile.
   */
  private static final int MAX_CHANGES = 5_000;

  private static final long MAX_BYTES = 8L << 20;

  private final Form form;
  private final JsonBuffer json;
  private final RetriedDocuments retries;
  private final BiFunction<List<TableStep>, Checkpoint, Delivery> sending;
  private final List<TableStep> steps = new ArrayList<>();
  private TableStep.@Nullable Rows rows;
  private @Nullable String copyVersion;
  private long lastCopiedAt;

  /**
   * How documents become rows.
   *
   * @param softDeletes whether a deleted document's row stays
   * @param keepsMisfits whether a document that is not valid BSON becomes a dead letter ({@link
   *     Row.Misfit}), instead of stopping the pipeline
   * @param key returns the row key of an {@code _id}; different {@code _id}s must get different
   *     keys
   * @param cells reads the values for typed columns; null if the tables have none
   */
  public record Form(
      DocumentJson json,
      boolean softDeletes,
      boolean keepsMisfits,
      Function<RawValue, String> key,
      @Nullable CellReader cells) {
    /** Creates the form for tables without typed columns. */
    public Form(
        JsonMode mode, boolean softDeletes, boolean keepsMisfits, Function<RawValue, String> key) {
      this(DocumentJson.extended(mode), softDeletes, keepsMisfits, key, null);
    }
  }

  /**
   * @param json a scratch buffer, which only this batch may use until it is sent
   * @param sending writes the steps, together with their checkpoint
   */
  public TableParcel(
      Form form, JsonBuffer json, BiFunction<List<TableStep>, Checkpoint, Delivery> sending) {
    this(form, json, new RetriedDocuments(), sending);
  }

  /** Creates a batch for a sink whose dead letters the engine retries. */
  public TableParcel(
      Form form,
      JsonBuffer json,
      RetriedDocuments retries,
      BiFunction<List<TableStep>, Checkpoint, Delivery> sending) {
    super(MAX_CHANGES, MAX_BYTES);
    this.retries = retries;
    this.form = form;
    this.json = json;
    this.sending = sending;
  }

  @Override
  protected long take(Change change) {
    try {
      return convert(change);
    } catch (MalformedBsonException e) {
      throw malformed(change, e);
    }
  }

  /** Returns the error for a change that is not valid BSON. */
  public static MillraceException malformed(Change change, MalformedBsonException e) {
    String where =
        change instanceof Change.Streamed streamed
            ? "the change in %s at %s"
                .formatted(change.namespace(), ClusterTime.text(streamed.event().clusterTime()))
            : "a document in the snapshot of %s".formatted(change.namespace());
    return Failure.fatal(e.code(), where + " is " + e.reason(), e);
  }

  private long convert(Change change) {
    return switch (change) {
      case Change.Upsert upsert ->
          put(upsert, row(upsert, RowVersion.of(upsert.event()), upsert.document()));
      case Change.Read read -> put(read, row(read, copyVersion(read.copiedAt()), read.document()));
      case Change.Renewed renewed -> renew(renewed);
      case Change.Delete delete -> put(delete, new Row.Gone(RowVersion.of(delete.event())));
      case Change.Patch patch ->
          throw Failure.fatal(
              "MR-SINK-PATCH",
              "a change in %s contains only the changed fields, but the target needs the whole document: set `full_document: lookup`"
                  .formatted(patch.namespace()));
      case Change.Committed committed -> {
        // A commit point records when the tables are consistent with the source. Unlike other
        // steps, it does not end the current step of rows. Later rows may thus be written before
        // it, which is harmless because the whole batch becomes visible at once.
        steps.add(new TableStep.Commit(committed.point()));
        yield TableStep.ROW_BYTES;
      }
      default -> addStep(stepOf(change));
    };
  }

  /** Converts a change of a whole collection or database, and no other. */
  public static TableStep stepOf(Change change) {
    Namespace name = change.namespace();
    return switch (change) {
      case Change.Created it -> new TableStep.Create(name);
      case Change.Dropped it -> new TableStep.Drop(name, version(it.event()));
      case Change.Renamed it ->
          new TableStep.Rename(name, it.to(), version(it.event()), it.keepsRows());
      case Change.DatabaseDropped it ->
          new TableStep.DropDatabase(name.database(), version(it.event()));
      case Change.Reset it ->
          new TableStep.Reset(name, RowVersion.afterAll(it.generation().since()), it.keepsRows());
      case Change.Swept it ->
          new TableStep.Sweep(name, RowVersion.afterAll(it.generation().since()), it.keepsRows());
      default -> throw new IllegalArgumentException("not a change of a collection");
    };
  }

  private static String version(Event event) {
    return RowVersion.afterAll(event.clusterTime());
  }

  /** Caches the version, which all rows of a snapshot chunk share. */
  private String copyVersion(long copiedAt) {
    if (copyVersion == null || copiedAt != lastCopiedAt) {
      lastCopiedAt = copiedAt;
      copyVersion = RowVersion.afterAll(copiedAt);
    }
    return copyVersion;
  }

  private long put(Change.OnDocument change, Row row) {
    retries.arrived(change);
    String key = form.key().apply(change.id());
    if (rows != null
        && form.cells() != null
        && form.cells().keepsEachState(change.namespace())
        && rows.has(change.namespace(), key)) {
      rows = null;
    }
    return rows().put(change.namespace(), key, row);
  }

  private long renew(Change.Renewed renewed) {
    String version = copyVersion(renewed.copiedAt());
    RawValue document = renewed.document();
    Row row = document == null ? new Row.Gone(version) : row(renewed, version, document);
    String key = form.key().apply(renewed.id());
    return rows().renew(renewed.namespace(), key, row, retries.arrived(renewed));
  }

  private TableStep.Rows rows() {
    TableStep.Rows open = rows;
    if (open == null) {
      open = new TableStep.Rows(form.softDeletes());
      rows = open;
      steps.add(open);
    }
    return open;
  }

  private long addStep(TableStep step) {
    steps.add(step);
    rows = null;
    return TableStep.ROW_BYTES;
  }

  private Row row(Change change, String version, RawValue document) {
    try {
      CellReader cells = form.cells();
      // A history compares whole documents to tell their states apart.
      if (form.json().isDeferred() && cells != null && !cells.keepsEachState(change.namespace())) {
        return withoutJson(change.namespace(), version, document, cells);
      }
      if (cells != null && form.json().equals(DocumentJson.PLAIN)) {
        return cells.plainRow(change.namespace(), version, document, json);
      }
      byte[] documentJson = json(document);
      if (form.json().keepsBson()) {
        RawValue copy = RawValue.document(document.copy(), 0, document.length());
        return new Row.Put(version, documentJson, new RowFields(List.of(), List.of(), copy));
      }
      return cells == null
          ? new Row.Put(version, documentJson)
          : new Row.Put(
              version,
              documentJson,
              cells.read(change.namespace(), document.bytes(), document.offset()));
    } catch (MalformedBsonException e) {
      if (!form.keepsMisfits()) {
        throw e;
      }
      return new Row.Misfit(version, e.code(), e.reason(), null);
    }
  }

  private static Row withoutJson(
      Namespace collection, String version, RawValue document, CellReader cells) {
    // Only here can a malformed document become a dead letter, so the later conversion must not
    // fail.
    BsonBytes.validate(document.bytes(), document.offset());
    // A copy, so that the batch does not keep the server's whole reply in memory.
    byte[] bson = document.copy();
    RowFields fields = cells.read(collection, bson, 0);
    return new Row.Put(
        version,
        new byte[0],
        new RowFields(fields.cells(), fields.items(), RawValue.document(bson, 0, bson.length)));
  }

  private byte[] json(RawValue document) {
    json.clear();
    form.json().write(document.bytes(), document.offset(), json);
    return json.toByteArray();
  }

  /** The steps so far. */
  public List<TableStep> steps() {
    return Collections.unmodifiableList(steps);
  }

  @Override
  public Delivery send(Checkpoint through) {
    return sending.apply(steps, through);
  }
}
