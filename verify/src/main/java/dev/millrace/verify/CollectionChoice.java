package dev.millrace.verify;

import dev.millrace.model.Failure;
import dev.millrace.model.NamePattern;
import dev.millrace.model.Namespace;
import dev.millrace.model.Reason;
import dev.millrace.source.CopySource;
import dev.millrace.source.CopySource.Entry;
import dev.millrace.source.CopySource.Listing;
import java.util.List;
import java.util.Set;

/**
 * The collections of a pipeline that the user wants compared.
 *
 * @param names empty for all collections
 */
public record CollectionChoice(List<Name> names) {
  public static final CollectionChoice ALL = new CollectionChoice(List.of());

  /**
   * A name or a pattern.
   *
   * @param meanings several if the text may or may not begin with the database's name
   */
  public record Name(String text, Set<Namespace> meanings) {
    private boolean matches(Namespace collection) {
      return meanings.stream()
          .anyMatch(it -> NamePattern.matches(it.toString(), collection.toString()));
    }

    private boolean isAmong(Set<Namespace> collections) {
      return collections.stream().anyMatch(this::matches);
    }
  }

  boolean includes(Namespace collection) {
    return names.isEmpty() || names.stream().anyMatch(it -> it.matches(collection));
  }

  /** Whether each name is no pattern, and means one of these collections. */
  boolean isWithin(Set<Namespace> collections) {
    return !names.isEmpty()
        && names.stream()
            .allMatch(it -> !NamePattern.isPattern(it.text()) && it.isAmong(collections));
  }

  /** Refuses a name that matches none of {@code comparable}, which would pass as equal. */
  void requireEachAmong(Set<Namespace> comparable, Listing listing, CopySource source) {
    for (Name name : names) {
      if (!name.isAmong(comparable)) {
        throw Failure.fatal(
            "MR-VERIFY-NOTHING",
            whyNot(name, listing, source) + ". `millrace status` lists the replicated collections");
      }
    }
  }

  private static String whyNot(Name name, Listing listing, CopySource source) {
    String notReplicated = "the pipeline does not replicate %s".formatted(name.text());
    for (Namespace meaning : name.meanings()) {
      if (listing.hasWithoutStream(meaning)
          && listing.collections().get(meaning) instanceof Entry.NotCopyable(Reason reason)) {
        return "%s (%s)".formatted(notReplicated, reason);
      }
    }
    if (NamePattern.isPattern(name.text())) {
      return "the pipeline replicates no collection that matches " + name.text();
    }
    return name.meanings().stream().anyMatch(source::follows)
        ? "MongoDB has no collection %s to compare".formatted(name.text())
        : notReplicated + ", so it delivers none of its documents";
  }
}
