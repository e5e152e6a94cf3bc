package dev.millrace.checkpoint.internal.scope;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.internal.CollectionUuids;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The earlier names of renamed collections. Rules for private fields apply by name, and the event
 * of a rename expires with the oplog. So a checkpoint's settings record the names that hid more
 * than the present one, as {@code source.renamed.PRESENT=FORMER,FORMER}.
 */
public record FormerNames(Map<Namespace, Set<Namespace>> byPresentName) {
  public static final FormerNames NONE = new FormerNames(Map.of());

  private static final String PREFIX = "source.renamed.";

  public FormerNames {
    byPresentName = Map.copyOf(byPresentName);
  }

  public static FormerNames in(Checkpoint stored) {
    Map<Namespace, Set<Namespace>> names = new HashMap<>();
    StoredSettings.valuesIn(stored)
        .forEach((key, value) -> {
          if (key.startsWith(PREFIX)) {
            names.put(
                decoded(key.substring(PREFIX.length())),
                Stream.of(value.split(",")).map(FormerNames::decoded).collect(Collectors.toSet()));
          }
        });
    return new FormerNames(names);
  }

  /** Returns the checkpoint with these names in place of those that it has. */
  public Checkpoint notedIn(Checkpoint checkpoint) {
    StringJoiner settings = new StringJoiner(" ");
    Stream.of(checkpoint.settings().split(" "))
        .filter(it -> !it.isEmpty() && !it.startsWith(PREFIX))
        .forEach(settings::add);
    new TreeMap<>(byPresentName)
        .forEach((present, former) ->
            settings.add(
                PREFIX
                    + encoded(present)
                    + "="
                    + former.stream()
                        .sorted()
                        .map(FormerNames::encoded)
                        .collect(Collectors.joining(","))));
    return checkpoint.withSettings(settings.toString());
  }

  public Set<Namespace> of(Namespace present) {
    return byPresentName.getOrDefault(present, Set.of());
  }

  /** Returns the former names that either of the two has. */
  public FormerNames and(FormerNames other) {
    Map<Namespace, Set<Namespace>> all = new HashMap<>(byPresentName);
    other.byPresentName.forEach((present, former) ->
        all.merge(
            present,
            former,
            (one, more) -> Stream.concat(one.stream(), more.stream()).collect(Collectors.toSet())));
    return new FormerNames(all);
  }

  /** Follows a rename, which also replaces the collection that had the new name. */
  public FormerNames renamed(Namespace from, Namespace to) {
    Map<Namespace, Set<Namespace>> next = new HashMap<>(byPresentName);
    next.remove(from);
    next.put(to, includingItself(from));
    return new FormerNames(next);
  }

  /**
   * Follows the renames for which there are no events, as between two scans. A collection keeps its
   * UUID when it is renamed within its database.
   *
   * @param before the UUIDs of some collections at an earlier time
   * @param now the UUIDs of all collections
   */
  public FormerNames afterListing(Map<Namespace, UUID> before, Map<Namespace, UUID> now) {
    Map<UUID, Namespace> earlierNames = new HashMap<>();
    before.forEach((name, uuid) -> earlierNames.put(uuid, name));
    Map<Namespace, Set<Namespace>> next = new HashMap<>();
    now.forEach((name, uuid) -> {
      Namespace earlier = CollectionUuids.isUnique(uuid) ? earlierNames.get(uuid) : null;
      Set<Namespace> former =
          earlier == null || earlier.equals(name) ? of(name) : includingItself(earlier);
      if (!former.isEmpty()) {
        next.put(name, former);
      }
    });
    return new FormerNames(next);
  }

  /**
   * @param matters tests a former name and the present one
   */
  public FormerNames keeping(BiPredicate<Namespace, Namespace> matters) {
    Map<Namespace, Set<Namespace>> next = new HashMap<>();
    byPresentName.forEach((present, all) ->
        all.stream()
            .filter(former -> matters.test(former, present))
            .forEach(former -> next.computeIfAbsent(present, any -> new HashSet<>()).add(former)));
    return new FormerNames(next);
  }

  private Set<Namespace> includingItself(Namespace name) {
    Set<Namespace> names = new HashSet<>(of(name));
    names.add(name);
    return names;
  }

  private static String encoded(Namespace name) {
    return URLEncoder.encode(name.toString(), UTF_8);
  }

  private static Namespace decoded(String text) {
    return Namespace.parse(URLDecoder.decode(text, UTF_8));
  }
}
