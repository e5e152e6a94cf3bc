package dev.millrace.source.internal.fields;

import dev.millrace.model.Namespace;
import java.util.List;
import java.util.function.Predicate;

/**
 * A field that a setting names.
 *
 * @param setting its configuration key, for messages
 * @param path the unescaped names from the document's root
 * @param appliesTo whether the setting applies to a collection or view
 */
public record NamedField(
    String setting, List<String> path, Use use, Predicate<Namespace> appliesTo) {
  /** What a setting does with its field, in the order of the harm that a wrong name can do. */
  public enum Use {
    PRIVATE("fields that are meant to be private may reach the target readable"),
    EXCLUDED("a field that the projection is meant to leave out may reach the target"),
    FILTER("the filter may select the wrong documents"),
    INCLUDED("the target may lack a field that the projection is meant to include"),
    COLUMN("a table may get other columns or rows than you intend");

    private final String risk;

    Use(String risk) {
      this.risk = risk;
    }

    /** Whether the setting keeps the field's values from the target. */
    public boolean hides() {
      return this == PRIVATE || this == EXCLUDED;
    }

    /** What happens to the user's data if the name is wrong. */
    public String risk() {
      return risk;
    }
  }

  public NamedField onlyIn(Predicate<Namespace> places) {
    return new NamedField(setting, path, use, appliesTo.and(places));
  }
}
