package dev.millrace.checkpoint.internal.scope;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.source.PrivateFingerprints;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A pipeline's filters, projections and private fields, in a form that can be compared for each
 * collection.
 *
 * @param isComplete whether the record has the paths of all private fields. A checkpoint lacks
 *     them, and so does a writer's record of 1.1.0
 */
public record RowRules(
    DocumentFingerprints documents, PrivateFingerprints privateFields, boolean isComplete) {
  public static final RowRules NONE = of("", PrivateFingerprints.NONE);
  private static final String DETAILS = "private=";

  /**
   * @param selection the fingerprints of the filter with its projection, and of a view's definition
   */
  public record Fingerprint(List<String> selection, long ofPrivateFields) {}

  public static RowRules of(String scope, PrivateFingerprints privateFields) {
    return new RowRules(new StoredScope(scope).rules(), privateFields, true);
  }

  public static RowRules in(Checkpoint stored) {
    return new RowRules(
        StoredScope.of(stored).rules(),
        PrivateFingerprints.in(StoredSettings.valuesIn(stored)),
        false);
  }

  /**
   * The details of the private fields can be missing, or belong to another scope. The fingerprint
   * of all private fields then stays in the selection, so that its change affects every collection.
   */
  public Fingerprint fingerprintOf(Namespace name) {
    List<String> parts = new ArrayList<>(documents.partsOf(name));
    boolean isExplained = parts.remove(privateFields.ofAll());
    return new Fingerprint(parts, isExplained ? privateFields.sumFor(name) : 0);
  }

  /** Whether both are known to give the collection the same rows. */
  public boolean agreeWith(RowRules other, Namespace name) {
    return documents.of(name).equals(other.documents.of(name))
        || fingerprintOf(name).equals(other.fingerprintOf(name));
  }

  /** Whether these rules may show a field of the collection that the former ones hide. */
  public boolean mayExpose(RowRules former, Namespace name) {
    if (former.isComplete) {
      return !privateFields.hidesAllOf(former.privateFields, name);
    }
    // Any of the former fingerprints can be that of the private fields.
    return !documents.partsOf(name).containsAll(former.documents.partsOf(name));
  }

  /** Returns these rules with the private fields that the former ones had in these collections. */
  public RowRules stillHiding(RowRules former, List<Namespace> collections) {
    Map<String, Long> sums = new HashMap<>(privateFields.byPattern());
    Map<String, Set<String>> paths = new HashMap<>(privateFields.paths());
    for (Namespace name : collections) {
      if (!privateFields.hidesAllOf(former.privateFields, name)) {
        sums.putIfAbsent(name.toString(), 0L);
        paths.put(name.toString(), new TreeSet<>(former.privateFields.pathsIn(name)));
      }
    }
    return new RowRules(
        documents, new PrivateFingerprints(privateFields.ofAll(), sums, paths), isComplete);
  }

  public boolean hasViews() {
    return documents.hasViews();
  }

  /**
   * The stored form, {@code DOCUMENTS private=ALL PATTERN,SUM,PATH,PATH …}. 1.1.0 stored only its
   * first word.
   */
  public String text() {
    if (!isComplete || equals(NONE)) {
      return documents.text();
    }
    StringBuilder text =
        new StringBuilder(documents.text() + " " + DETAILS + privateFields.ofAll());
    new TreeMap<>(privateFields.byPattern())
        .forEach((pattern, sum) -> {
          text.append(' ')
              .append(URLEncoder.encode(pattern, UTF_8))
              .append(',')
              .append(Long.toHexString(sum));
          privateFields
              .paths()
              .getOrDefault(pattern, Set.of())
              .forEach(it -> text.append(',').append(URLEncoder.encode(it, UTF_8)));
        });
    return text.toString();
  }

  /** Reads what {@link #text} returns. */
  public static RowRules parse(String text) {
    List<String> words = List.of(text.split(" ", -1));
    DocumentFingerprints documents = DocumentFingerprints.parse(words.getFirst());
    if (words.size() == 1) {
      return new RowRules(documents, PrivateFingerprints.NONE, text.isEmpty());
    }
    Map<String, Long> sums = new HashMap<>();
    Map<String, Set<String>> paths = new HashMap<>();
    for (String word : words.subList(2, words.size())) {
      List<String> parts =
          Stream.of(word.split(",")).map(it -> URLDecoder.decode(it, UTF_8)).toList();
      sums.put(parts.getFirst(), Long.parseUnsignedLong(parts.get(1), 16));
      paths.put(parts.getFirst(), new TreeSet<>(parts.subList(2, parts.size())));
    }
    return new RowRules(
        documents,
        new PrivateFingerprints(words.get(1).substring(DETAILS.length()), sums, paths),
        true);
  }
}
