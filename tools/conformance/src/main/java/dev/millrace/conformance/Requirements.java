package dev.millrace.conformance;

import dev.millrace.lab.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The deployments that a test applies to.
 *
 * @param lists all must be met, each by any of its alternatives
 */
record Requirements(List<List<Alternative>> lists) {
  static final Requirements NONE = new Requirements(List.of());

  /**
   * The properties of a deployment that a test can require.
   *
   * @param topology its name in the unified format
   */
  record Traits(Version version, String topology, boolean auth) {}

  /**
   * @param below the exclusive upper bound of the server version
   * @param topologies by their names in the unified format; empty for all
   */
  record Alternative(
      Optional<Version> from,
      Optional<Version> below,
      Set<String> topologies,
      Optional<Boolean> auth,
      boolean serverless) {

    private Optional<String> unmet(Traits deployment) {
      List<String> why = new ArrayList<>();
      from.filter(version -> !deployment.version().isAtLeast(version))
          .ifPresent(version -> why.add("MongoDB %s or newer".formatted(version)));
      below
          .filter(deployment.version()::isAtLeast)
          .ifPresent(version -> why.add("MongoDB older than %s".formatted(version)));
      if (!topologies.isEmpty() && !topologies.contains(deployment.topology())) {
        why.add("topology " + topologies.stream().sorted().collect(Collectors.joining(" or ")));
      }
      auth.filter(wanted -> wanted != deployment.auth())
          .ifPresent(wanted -> why.add(wanted ? "a login" : "no login"));
      if (serverless) {
        why.add("a serverless deployment");
      }
      return why.isEmpty() ? Optional.empty() : Optional.of(String.join(" and ", why));
    }
  }

  /** A deployment must meet one of these alternatives. An empty list requires nothing. */
  static Requirements anyOf(List<Alternative> alternatives) {
    return new Requirements(List.of(alternatives));
  }

  Requirements and(Requirements more) {
    return new Requirements(Stream.concat(lists.stream(), more.lists.stream()).toList());
  }

  /** Returns what the deployment lacks, or nothing if the test applies to it. */
  Optional<String> unmet(Traits deployment) {
    return lists.stream().flatMap(any -> unmet(any, deployment).stream()).findFirst();
  }

  private static Optional<String> unmet(List<Alternative> any, Traits deployment) {
    List<String> why = any.stream().flatMap(each -> each.unmet(deployment).stream()).toList();
    return why.isEmpty() || why.size() < any.size()
        ? Optional.empty()
        : Optional.of(why.stream().distinct().collect(Collectors.joining(", or ")));
  }
}
