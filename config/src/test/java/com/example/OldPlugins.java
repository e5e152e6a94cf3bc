package com.example;

import static dev.millrace.targets.TargetTraits.Flag.SOFT_DELETES;

import dev.millrace.embedded.HandlerSink;
import dev.millrace.model.Finding;
import dev.millrace.model.Namespace;
import dev.millrace.model.Probe;
import dev.millrace.sink.Sink;
import dev.millrace.sink.parts.CollectionListing;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.Trial;
import dev.millrace.testing.Forwarding;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Targets as plugins write them. They are outside Millrace's packages, as those of a plugin are.
 */
public final class OldPlugins {
  private OldPlugins() {}

  /** Has the required methods. */
  public interface Minimal extends Target {
    @Override
    default String type() {
      return "old";
    }

    @Override
    default Sink open(String pipeline) {
      return HandlerSink.of(pipeline, _ -> {});
    }
  }

  /** Overrides what the manual shows. Its other methods only resemble removed ones. */
  public record ByTheManual(boolean exclusive) implements Minimal {
    @Override
    public List<Finding> check(Trial trial) {
      return keepsDropped() ? List.of() : List.of(Finding.ok(tables(1)));
    }

    @Override
    public Probe probe() {
      return () -> true;
    }

    public String tables(int count) {
      return count + " tables";
    }

    boolean keepsDropped() {
      return exclusive;
    }
  }

  /** Knows nothing of Millrace. */
  public static class Keeping {
    public boolean keepsDropped() {
      return true;
    }
  }

  /** Inherits one removed method, and declares another. */
  public static final class Archive extends Keeping implements Minimal {
    public Optional<Finding> existingRows(String pipeline) {
      return Optional.of(Finding.ok(pipeline));
    }
  }

  /** Has a setting as a component, and perhaps also in its traits. */
  public record WithSetting(boolean softDeletes, boolean isInTraits) implements Minimal {
    @Override
    public TargetTraits traits() {
      return TargetTraits.USUAL.withIf(softDeletes && isInTraits, SOFT_DELETES);
    }
  }

  /** Reaches its sink through another class. */
  public record WithOwnSink() implements Minimal {
    @Override
    public Sink open(String pipeline) {
      return Sinks.open();
    }
  }

  private static final class Sinks {
    static Sink open() {
      return Forwarding.stub(OldSink.class);
    }
  }

  /** Has methods of 1.3.0, although it was built again. */
  public interface OldSink extends Sink {
    default boolean keepsDropped() {
      return true;
    }

    default Map<Namespace, String> suspended() {
      return Map.of();
    }
  }

  /** Its sink is of this version, and implements one of its parts itself. */
  public record WithNewSink() implements Minimal {
    @Override
    public Sink open(String pipeline) {
      return Forwarding.stub(NewSink.class);
    }
  }

  /** See {@link WithNewSink}. */
  public interface NewSink extends Sink, CollectionListing {
    @Override
    default Set<Namespace> collections() {
      return Set.of();
    }
  }
}
