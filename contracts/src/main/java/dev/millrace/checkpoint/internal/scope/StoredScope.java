package dev.millrace.checkpoint.internal.scope;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The only parser of a checkpoint's scope, which says what a pipeline replicates. The text has the
 * {@link DocumentFingerprints rules} for documents, if there are any, and then the
 * <em>selection</em> of collections and events:
 *
 * <pre>
 * [RULES ]DATABASE/PATTERN,…[/-EXCLUSION,…][/EXPRESSIONS][/OPERATION,…][/RANGE]
 *
 * shop/customers,orders_*               two patterns
 * shop/*_log/-test_log                  an exclusion
 * shop/events/insert,replace,update     only some operations
 * fe28280adbd475da shop/leads           a filter, a projection or private fields
 * ;shop.revenue=~b74a854d shop/revenue  a view
 * fe28280adbd475da 70bb60dea67a81f0/    Kafka Connect, which stores a hash of the selection
 * </pre>
 *
 * <p>The database {@code *} stands for a whole deployment. Only Kafka Connect has regular
 * expressions and ranges of ids, and nothing reads them back.
 *
 * <p>{@code MongoSourceOptions} writes the text, and must keep writing the same bytes: a start that
 * finds another text can take new snapshots. Names are not escaped, so one with a comma or a slash
 * is cut there. To find out whether anything has changed, compare the texts and not their parts.
 *
 * @param text empty if the checkpoint does not record its scope
 */
public record StoredScope(String text) {
  private static final String ANY = "*";

  public static StoredScope of(Checkpoint checkpoint) {
    return new StoredScope(checkpoint.scope());
  }

  public boolean isKnown() {
    return !text.isEmpty();
  }

  public DocumentFingerprints rules() {
    return DocumentFingerprints.parse(text.substring(0, Math.max(0, startOfSelection() - 1)));
  }

  public boolean hasViews() {
    return rules().hasViews();
  }

  /** Compares the texts, because the order of the patterns decides which rule applies. */
  public boolean hasRulesOf(StoredScope other) {
    return rules().text().equals(other.rules().text());
  }

  /**
   * Whether both have the same database and the same settings for documents. Their collections and
   * the definitions of their views may differ.
   */
  public boolean describesSameDocumentsAs(StoredScope other) {
    return hasDatabaseOf(other)
        && rules().withoutViews().text().equals(other.rules().withoutViews().text());
  }

  public boolean hasDatabaseOf(StoredScope other) {
    return database().equals(other.database());
  }

  /** Whether the checkpoint is known to have no settings for documents beside private fields. */
  public static boolean hasOnlyPrivateRules(Checkpoint stored) {
    String ofPrivateFields = RowRules.in(stored).privateFields().ofAll();
    return of(stored).rules().withoutViews().text().equals(ofPrivateFields);
  }

  /** The text without the rules. It is itself a scope. */
  public String selection() {
    return text.substring(startOfSelection()).strip();
  }

  /** The collections that the patterns name, also excluded ones. An unknown scope may have any. */
  public FollowedCollections named() {
    List<String> parts = parts();
    return parts.size() < 2
        ? new FollowedCollections(List.of(new FollowedCollections.Pattern(ANY, ANY)))
        : collections(parts.getFirst(), parts.get(1).split(",", -1));
  }

  /** Returns a test for the collections that are named and not excluded. */
  public Predicate<Namespace> included() {
    FollowedCollections named = named();
    FollowedCollections excluded = excluded();
    return it -> named.includes(it) && !excluded.includes(it);
  }

  /** Whether this scope is known to include every collection that the other includes. */
  public boolean covers(StoredScope other) {
    FollowedCollections its = other.named();
    FollowedCollections itsExcluded = other.excluded();
    return its.patterns().stream().allMatch(named()::covers)
        && excluded().patterns().stream().allMatch(it -> itsExcluded.covers(it) || !its.meets(it));
  }

  /** The operations that the text ends with; all if it ends with another part. */
  public Set<Operation> operations() {
    String[] words = text.substring(text.lastIndexOf('/') + 1).split(",", -1);
    Set<Operation> listed =
        Stream.of(words)
            .map(Operation::named)
            .flatMap(Optional::stream)
            .collect(Collectors.toSet());
    return parts().size() > 2 && listed.size() == words.length
        ? listed
        : EnumSet.allOf(Operation.class);
  }

  /** Returns the scope of views. Released versions write its space even if it has no rules. */
  public StoredScope withRulesOfViews(DocumentFingerprints rules) {
    return new StoredScope(rules.text() + " " + selection());
  }

  /** Returns the form of Kafka Connect, in which the hash has the place of the database. */
  public StoredScope withHashedSelection(UnaryOperator<String> hash) {
    int start = startOfSelection();
    return new StoredScope(text.substring(0, start) + hash.apply(text.substring(start)) + "/");
  }

  /**
   * The rules and a database have no space and no slash, but a collection can have both. So only a
   * space before the first slash ends the rules.
   */
  private int startOfSelection() {
    int space = text.indexOf(' ');
    return space < text.indexOf('/') ? space + 1 : 0;
  }

  private String database() {
    return text.substring(startOfSelection(), Math.max(0, text.indexOf('/')));
  }

  private List<String> parts() {
    return List.of(selection().split("/", -1));
  }

  private FollowedCollections excluded() {
    List<String> parts = parts();
    return parts.size() > 2 && parts.get(2).startsWith("-")
        ? collections(parts.getFirst(), parts.get(2).substring(1).split(",-"))
        : new FollowedCollections(List.of());
  }

  private static FollowedCollections collections(String database, String[] patterns) {
    return new FollowedCollections(Stream.of(patterns).map(it -> pattern(database, it)).toList());
  }

  /** In the scope of a whole deployment, each pattern begins with its database. */
  private static FollowedCollections.Pattern pattern(String database, String text) {
    int dot = text.indexOf('.');
    return database.equals(ANY) && dot > 0
        ? new FollowedCollections.Pattern(text.substring(0, dot), text.substring(dot + 1))
        : new FollowedCollections.Pattern(database, text);
  }
}
