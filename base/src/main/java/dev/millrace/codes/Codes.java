package dev.millrace.codes;

import dev.millrace.model.Nearest;
import dev.millrace.plugins.Plugins;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The catalogue of all error and warning codes of Millrace and its plugins. */
public final class Codes {
  private static final int MAX_SUGGESTIONS = 3;

  private final List<CodeSection> sections;
  private final Map<String, Code> byName = new TreeMap<>();

  private Codes(List<CodeSection> sections) {
    this.sections = sections;
    for (CodeSection section : sections) {
      for (Code code : section.codes()) {
        if (byName.put(code.name(), code) != null) {
          throw new IllegalStateException(code.name() + " is in the catalogue twice");
        }
      }
    }
  }

  /** Loads the catalogue on first use, so that a run without errors never reads it. */
  private static final class Loaded {
    static final Codes ALL =
        new Codes(
            Plugins.all(CodeSection.class, Codes::names).stream()
                .sorted(Comparator.comparing(CodeSection::title))
                .toList());
  }

  private static List<String> names(CodeSection section) {
    return section.codes().stream().map(Code::name).toList();
  }

  public static Codes all() {
    return Loaded.ALL;
  }

  /** Returns the sections, sorted by title. */
  public List<CodeSection> sections() {
    return sections;
  }

  /**
   * @param typed a code in any letter case, with or without its prefix
   */
  public Optional<Code> find(String typed) {
    return Optional.ofNullable(byName.get(canonical(typed)));
  }

  /** Returns the remedy for a code; empty if the code is unknown or needs no action. */
  public static Optional<String> action(String code) {
    return all().find(code).map(Code::action).filter(action -> !action.equals(Code.NO_ACTION));
  }

  /** Suggests codes for a misspelt one, the likeliest first; empty if none is similar. */
  public List<Code> nearest(String typed) {
    String name = canonical(typed);
    String part = name.substring(Code.PREFIX.length());
    Stream<String> containing =
        byName.keySet().stream().filter(known -> part.length() > 2 && known.contains(part));
    return Stream.concat(Nearest.to(name, byName.keySet()).stream(), containing)
        .distinct()
        .limit(MAX_SUGGESTIONS)
        .map(byName::get)
        .toList();
  }

  private static String canonical(String typed) {
    String upper = typed.strip().toUpperCase(Locale.ROOT).replace('_', '-').replace(' ', '-');
    return upper.startsWith(Code.PREFIX) ? upper : Code.PREFIX + upper;
  }
}
