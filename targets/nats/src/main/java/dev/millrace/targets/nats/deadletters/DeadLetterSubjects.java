package dev.millrace.targets.nats.deadletters;

import dev.millrace.deadletters.DeadLetter;
import dev.millrace.deadletters.internal.DeadLetterLog;
import dev.millrace.deadletters.internal.LoggedDeadLetters;
import dev.millrace.internal.log.CodedLog;
import dev.millrace.model.MillraceException;
import dev.millrace.targets.nats.message.OutgoingMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the subjects of the stream's dead letters, and deletes resolved ones once the batch that
 * resolves them is stored. A later message of the same document other than a patch, or a drop of
 * its collection, resolves a dead letter. If deleting fails, {@link DeadLetterMessages} still
 * recognizes them as resolved. Any thread may call {@link #count}; all other methods belong to the
 * delivering thread.
 */
public final class DeadLetterSubjects {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterSubjects.class);

  /** At startup, the sink looks for resolved dead letters only if there are at most this many. */
  public static final int MAX_CHECKED = 1_000;

  private final DeadLetterMessages store;
  private final Set<String> unresolved = new HashSet<>();

  /** The batches that are not acknowledged yet. The next batch may resolve their dead letters. */
  private final List<BatchChanges> inFlight = new ArrayList<>();

  private final DeadLetterLog log = new DeadLetterLog(System::nanoTime);
  private boolean canPurge = true;
  private volatile long count;

  public DeadLetterSubjects(DeadLetterMessages store) {
    this.store = store;
  }

  public void load() {
    unresolved.clear();
    unresolved.addAll(store.subjects());
    if (unresolved.size() <= MAX_CHECKED) {
      for (String subject : List.copyOf(unresolved)) {
        if (store.letter(subject).isEmpty()) {
          remove(subject, OptionalLong.empty());
        }
      }
    }
    count = unresolved.size();
  }

  /** See {@link DeadLetterLog#flush}. Any thread may call it. */
  public void flushLog() {
    log.flush();
  }

  public long count() {
    return count;
  }

  /** The dead letters that one batch adds and resolves. */
  public final class BatchChanges {
    private final Set<String> added = new LinkedHashSet<>();
    private final Set<String> resolved = new LinkedHashSet<>();
    private final List<DeadLetter> unlogged = new ArrayList<>();
    private boolean checkDiscarded;

    public boolean hasUnresolved() {
      return !unresolved.isEmpty()
          || !added.isEmpty()
          || inFlight.stream().anyMatch(batch -> !batch.added.isEmpty());
    }

    /** As {@link #add}, and logs the dead letter unless its document already has one. */
    public void addRejected(OutgoingMessage message) {
      if (resolved.contains(message.subject()) || !isTracked(message.subject())) {
        LoggedDeadLetters.parse(message.body(), 0, "the stream").ifPresent(unlogged::add);
      }
      add(message.subject());
    }

    public void add(String subject) {
      resolved.remove(subject);
      added.add(subject);
    }

    public void resolve(String subject) {
      if (isTracked(subject)) {
        added.remove(subject);
        resolved.add(subject);
      }
    }

    private boolean isTracked(String subject) {
      return unresolvedSets().stream().anyMatch(subjects -> subjects.contains(subject));
    }

    private List<Set<String>> unresolvedSets() {
      List<Set<String>> sets = new ArrayList<>(List.of(unresolved, added));
      inFlight.forEach(batch -> sets.add(batch.added));
      return sets;
    }

    public void resolveAll(String wildcard) {
      matching(wildcard).forEach(this::resolve);
    }

    private List<String> matching(String wildcard) {
      String prefix = wildcard.substring(0, wildcard.length() - 1);
      return unresolvedSets().stream()
          .flatMap(Set::stream)
          .filter(subject -> subject.startsWith(prefix) && !resolved.contains(subject))
          .distinct()
          .toList();
    }

    /**
     * Reads the unresolved dead letters, from this batch or the stream. No batch may be in flight.
     */
    public List<DeadLetter> read(String wildcard, List<OutgoingMessage> batch) {
      Map<String, byte[]> unsent = new HashMap<>();
      batch.forEach(message -> unsent.put(message.subject(), message.body()));
      List<DeadLetter> deadLetters = new ArrayList<>();
      for (String subject : matching(wildcard)) {
        byte[] body = unsent.get(subject);
        if (body == null) {
          store.letter(subject).ifPresent(stored -> deadLetters.add(stored.letter()));
        } else {
          LoggedDeadLetters.parse(body, 0, "the stream").ifPresent(deadLetters::add);
        }
      }
      return deadLetters;
    }

    /** Makes {@link #afterStored} forget the dead letters that the user has discarded. */
    public void checkDiscarded() {
      checkDiscarded = true;
    }

    /** Call when the batch is sent. The next one may be filled before {@link #afterStored}. */
    public void sent() {
      inFlight.add(this);
    }

    /**
     * Updates the unresolved dead letters after the batch is stored, and deletes the resolved ones.
     *
     * @param last the stream's last sequence
     */
    public void afterStored(long last) {
      inFlight.remove(this);
      unresolved.addAll(added);
      log.stored(unlogged);
      resolved.forEach(subject -> remove(subject, OptionalLong.of(last)));
      if (checkDiscarded && !unresolved.isEmpty()) {
        unresolved.retainAll(store.subjects());
      }
      count = unresolved.size();
    }
  }

  private void remove(String subject, OptionalLong through) {
    unresolved.remove(subject);
    if (!canPurge) {
      return;
    }
    try {
      store.purge(subject, through);
    } catch (MillraceException e) {
      canPurge = false;
      CodedLog.warn(
          LOG,
          e.failure(),
          "cannot delete resolved dead letters from the stream; they stay there, but no longer count: {}",
          e.getMessage());
    }
  }
}
