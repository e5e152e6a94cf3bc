package dev.millrace.targets.nats.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SubjectPatternsTest {
  /** Returns all subjects of up to this many of these tokens. */
  private static List<String> subjects(int length, String... tokens) {
    List<String> all = new ArrayList<>(List.of(tokens));
    if (length > 1) {
      for (String rest : subjects(length - 1, tokens)) {
        Stream.of(tokens).filter(it -> !it.equals(">")).forEach(it -> all.add(it + "." + rest));
      }
    }
    return all;
  }

  private static Set<String> matchedBy(String pattern) {
    Pattern regex =
        Pattern.compile(pattern.replace(".", "\\.").replace("*", "\\w").replace(">", ".+"));
    return subjects(4, "a", "b", "c").stream()
        .filter(regex.asMatchPredicate())
        .collect(Collectors.toSet());
  }

  @Test
  void agreesWithTheSetsOfSubjectsThatThePatternsMatch() {
    Map<String, Set<String>> matched =
        subjects(3, "a", "b", "*", ">").stream()
            .collect(Collectors.toMap(it -> it, SubjectPatternsTest::matchedBy));

    matched.forEach((one, ofOne) ->
        matched.forEach((other, ofOther) -> {
          assertThat(SubjectPatterns.covers(one, other))
              .as("%s covers %s", one, other)
              .isEqualTo(ofOne.containsAll(ofOther));
          assertThat(SubjectPatterns.overlap(one, other))
              .as("%s overlaps %s", one, other)
              .isEqualTo(!Collections.disjoint(ofOne, ofOther));
        }));
  }
}
