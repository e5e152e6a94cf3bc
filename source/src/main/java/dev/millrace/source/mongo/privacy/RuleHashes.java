package dev.millrace.source.mongo.privacy;

import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFingerprints;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Computes the fingerprints of private fields. Checkpoints store them, so they must not change. */
public final class RuleHashes {
  private static final int DIGITS = 16;

  private RuleHashes() {}

  /** The fingerprint of all rules and the hash key; empty if there are no rules. */
  public static String ofAll(PrivateFields rules) {
    if (rules.isNone()) {
      return "";
    }
    String all =
        rules.fields().stream()
            .map(each -> each.treatment() + " " + each.collections() + " " + each.path())
            .sorted()
            .collect(Collectors.joining("\n"));
    return new KeyedHash(rules.hashKey()).of(all).substring(0, DIGITS);
  }

  /**
   * @param database null if the rules name collections as {@code database.collection}
   */
  public static PrivateFingerprints ofCollections(PrivateFields rules, @Nullable String database) {
    Map<String, Long> byPattern = new HashMap<>();
    Map<String, Set<String>> paths = new HashMap<>();
    for (PrivateFields.Field field : rules.fields()) {
      String pattern = (database == null ? "" : database + ".") + field.collections();
      byPattern.merge(pattern, hash(rules, field, ""), Long::sum);
      paths.computeIfAbsent(pattern, any -> new TreeSet<>()).add(field.path());
    }
    return new PrivateFingerprints(ofAll(rules), byPattern, paths);
  }

  /**
   * @param dependencies for each view, the collections and views whose rules shape its rows
   */
  public static PrivateFingerprints ofViews(
      PrivateFields rules, Map<Namespace, Set<String>> dependencies) {
    Map<String, Long> byView = new HashMap<>();
    Map<String, Set<String>> paths = new HashMap<>();
    dependencies.forEach((view, names) -> {
      for (String name : names) {
        for (PrivateFields.Field field : rules.of(new Namespace(view.database(), name), false)) {
          byView.merge(view.toString(), hash(rules, field, name), Long::sum);
          paths
              .computeIfAbsent(view.toString(), any -> new TreeSet<>())
              .add(name + "." + field.path());
        }
      }
    });
    return new PrivateFingerprints(ofAll(rules), byView, paths);
  }

  /** A new key changes only hashed values, so the other rules do not depend on it. */
  private static long hash(PrivateFields rules, PrivateFields.Field field, String collection) {
    String key = field.treatment() == PrivateFields.Treatment.HASH ? rules.hashKey() : "";
    String rule = field.treatment() + "\0" + collection + "\0" + field.path();
    return HexFormat.fromHexDigitsToLong(new KeyedHash(key).of(rule), 0, DIGITS);
  }
}
