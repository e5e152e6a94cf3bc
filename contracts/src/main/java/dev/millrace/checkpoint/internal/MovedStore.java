package dev.millrace.checkpoint.internal;

import dev.millrace.checkpoint.AuditStore;
import dev.millrace.checkpoint.CheckpointStore;
import dev.millrace.checkpoint.internal.stop.StoredStops;
import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Term;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * A position that has moved from a local file into the target. The file stays current, because an
 * earlier version of Millrace, or a configuration that its {@code init} wrote, may still use it.
 * Both stores count the same terms, so such a process and this one fence each other.
 */
public record MovedStore(AdoptingStore target, CheckpointStore file)
    implements CheckpointStore, AuditStore {
  /**
   * Returns the newer state. But if the two follow different collections, the file's checkpoint
   * counts: commands with different settings have a file each, and can share a pipeline's name.
   */
  public static Stored merge(Stored ofTarget, Stored ofFile) {
    Stored newer = ofFile.term().compareTo(ofTarget.term()) > 0 ? ofFile : ofTarget;
    Optional<Checkpoint> checkpoint =
        ofTarget
            .checkpoint()
            .filter(it ->
                ofFile
                    .checkpoint()
                    .map(old -> it.scope().equals(old.scope()) && it.supersedes(old))
                    .orElse(true))
            .or(ofFile::checkpoint);
    return new Stored(newer.term(), checkpoint, newer.holder());
  }

  @Override
  public Begun begin(Holder holder) {
    Begun begun =
        file.read().map(it -> target.beginAfter(it, holder)).orElseGet(() -> target.begin(holder));
    Term ofFile;
    do {
      ofFile = file.begin(holder).term();
    } while (ofFile.compareTo(begun.term()) < 0);
    return begun;
  }

  /** Compares the terms in a separate request, because no operation covers both stores. */
  @Override
  public Begun beginAfterTerm(Term seen, Holder holder) {
    StoredStops.requireTerm(seen, read().map(Stored::term).orElse(Term.NONE));
    return begin(holder);
  }

  @Override
  public boolean keepsStops() {
    return target.keepsStops();
  }

  @Override
  public Begun resume(Term term) {
    file.resume(term);
    return target.resume(term);
  }

  @Override
  public Optional<BsonTimestamp> save(Checkpoint checkpoint) {
    target.save(checkpoint);
    return file.save(checkpoint);
  }

  @Override
  public Optional<Stored> read() {
    Optional<Stored> ofFile = file.read();
    return target.read().map(it -> merge(it, ofFile.orElse(it))).or(() -> ofFile);
  }

  @Override
  public boolean hasCostlySaves() {
    return target.hasCostlySaves();
  }

  @Override
  public Optional<Boolean> isOwnerConnected() {
    return target.isOwnerConnected();
  }

  @Override
  public void rehearse() {
    target.rehearse();
    file.rehearse();
  }

  @Override
  public void deleteCheckpoint(Term term) {
    file.deleteCheckpoint(term);
    target.deleteCheckpoint(term);
  }

  @Override
  public void release(Term term) {
    file.release(term);
    target.release(term);
  }

  @Override
  public Optional<AuditStore> audit() {
    return Optional.of(this);
  }

  @Override
  public Map<Namespace, String> readAudit() {
    Map<Namespace, String> texts = new HashMap<>();
    audits().forEach(it -> it.readAudit().forEach(texts::putIfAbsent));
    return texts;
  }

  @Override
  public void saveAudit(Term term, Namespace collection, @Nullable String text) {
    audits().forEach(it -> it.saveAudit(term, collection, text));
  }

  /** The target comes first, because its texts count if both have one. */
  private List<AuditStore> audits() {
    return Stream.of(target, file).flatMap(it -> it.audit().stream()).toList();
  }

  @Override
  public void close() {
    try (file) {
      target.close();
    }
  }
}
