package dev.millrace.cli.common;

import static dev.millrace.internal.advice.Command.advised;
import static dev.millrace.internal.advice.Command.mentioned;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.millrace.internal.advice.Message;
import dev.millrace.internal.advice.MessageTemplate;
import dev.millrace.internal.advice.MessageTemplate.Blank;
import dev.millrace.internal.advice.Messages;
import dev.millrace.testing.Repository;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** A message can be reworded without changing its command. */
class RewordedAdviceTest {

  private static Advice withFile(MessageTemplate template) {
    Advice advice = new Advice(() -> List.of(template));
    advice.use(new Advice.Arguments("-f m.yaml", false, ""));
    advice.chooseAmong(List.of("shop", "other"), null);
    return advice;
  }

  private static String sample(MessageTemplate template) {
    return template.text(
        template.slots().stream()
            .filter(Blank.class::isInstance)
            .map(it -> "shop")
            .toArray(String[]::new));
  }

  private static List<String> printedCommands(MessageTemplate template) {
    String printed = withFile(template).complete(sample(template));
    return Pattern.compile("`.*?`").matcher(printed).results().map(MatchResult::group).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pipeline %s: run %s, because %s has ended",
        "for %s, %s has the answer (after %s)",
        "unlike pipeline other, %s needs %s with its file. Do not run %s",
        "%s: bitte %s statt %s"
      })
  void theValuesDecideAndNotTheWords(String wording) {
    MessageTemplate template =
        new MessageTemplate(wording, List.of(Blank.PIPELINE, advised("status"), mentioned("run")));

    assertThat(template.text("shop"))
        .isEqualTo(wording.formatted("shop", "`millrace status`", "`millrace run`"));
    assertThat(withFile(template).complete(template.text("shop")))
        .isEqualTo(
            wording.formatted("shop", "`millrace status -f m.yaml -p shop`", "`millrace run`"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"see %s; ", "then %s has it; "})
  void everyDeclaredMessageCanBeReworded(String clause) {
    assertThat(Messages.all())
        .isNotEmpty()
        .allSatisfy(it -> {
          var reworded = new MessageTemplate(clause.repeat(it.slots().size()), it.slots());
          assertThat(printedCommands(reworded)).isNotEmpty().isEqualTo(printedCommands(it));
        });
  }

  @Test
  void aSettingIsExplainedInAnyWording() {
    MessageTemplate template = new MessageTemplate("Try %s.", List.of(Blank.SETTING));
    Advice advice = new Advice(() -> List.of(template));
    advice.use(new Advice.Arguments("A B", true, ""));

    assertThat(advice.complete(template.text("cluster.size")))
        .startsWith("Try `cluster.size`. (For `cluster.size`, write a configuration file")
        .contains("`millrace init A B`");
  }

  @Test
  void declaredAndPlainTextCanShareALine() {
    MessageTemplate template = new MessageTemplate("%s did it", List.of(mentioned("pause")));
    String line = "%1$s, run `millrace resume%2$s`; %1$s.";

    assertThat(withFile(template).complete(line.formatted(template.text(), "")))
        .isEqualTo(line.formatted("`millrace pause` did it", " -f m.yaml"));
  }

  @Test
  void onlyItsOwnTemplateFindsAMessageAlsoInJson() {
    for (MessageTemplate template : Messages.all()) {
      String json = JsonMapper.shared().writeValueAsString(List.of(sample(template)));

      assertThat(Messages.all())
          .as(json)
          .filteredOn(it -> it.findIn(json).findAny().isPresent())
          .containsExactly(template);
    }
  }

  @Test
  void refusesAWordingThatLosesOrHidesACommand() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new MessageTemplate("Run it", List.of(advised("run"))));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new MessageTemplate("Run `millrace run`", List.of()));
  }

  @Test
  void noStringOfTheProgramGetsACommandOrSettingFromItsWording() {
    List<String> lines =
        Repository.sources().stream()
            // LogOptions has only help, which is printed without advice.
            .filter(it -> !it.endsWith("PlainTextHints.java") && !it.endsWith("LogOptions.java"))
            .map(Repository::read)
            .filter(it -> it.contains("`"))
            .flatMap(it -> it.replaceAll("\"\\s+\\+ \"", "").lines())
            .filter(it -> it.contains("`") && !it.matches("\\s*(//|/?\\*).*"))
            .toList();

    assertThat(dependsOnWording("Run `millrace verify` with its file")).isTrue();
    assertThat(dependsOnWording("Set `port` in the configuration")).isTrue();
    assertThat(lines)
        .hasSizeGreaterThan(200)
        .filteredOn(RewordedAdviceTest::dependsOnWording)
        .as("messages that must be declared in Messages")
        .isEmpty();
  }

  private static boolean dependsOnWording(String text) {
    Message marked = MessageReader.byBackticks(text);
    Message read = MessageReader.read(text, Messages.all());
    return !marked.commands().equals(read.commands())
        || !marked.settings().containsAll(read.settings());
  }
}
