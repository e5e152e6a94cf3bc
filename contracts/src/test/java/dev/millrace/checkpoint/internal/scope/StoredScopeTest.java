package dev.millrace.checkpoint.internal.scope;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import dev.millrace.model.Operation;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The scopes here have the forms that released versions store. Another answer for one of them can
 * start a snapshot, or give a table to another pipeline, after an upgrade.
 */
class StoredScopeTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # scope                                   | rules                    | of shop.a | views | selection
          ''                                        | ''                       | ''        | false | ''
          tap/log                                   | ''                       | ''        | false | tap/log
          shop/*                                    | ''                       | ''        | false | shop/*
          shop/my orders                            | ''                       | ''        | false | shop/my orders
          fe28 shop/a,b                             | fe28                     | fe28      | false | shop/a,b
          fe28 shop/my orders                       | fe28                     | fe28      | false | shop/my orders
          d0a7+9e0d */*/-shop.b/insert              | d0a7+9e0d                | d0a7+9e0d | false | */*/-shop.b/insert
          ;shop.a=03f1 shop/*                       | ;shop.a=03f1             | 03f1      | false | shop/*
          d0a7;shop.b=03f1;shop.*= shop/*           | d0a7;shop.b=03f1;shop.*= | ''        | false | shop/*
          ;shop.x%2F+y=03f1 shop/x/ y               | ;shop.x%2F+y=03f1        | ''        | false | shop/x/ y
          ;shop.a=~adb4;shop.b=~0 shop/a,b          | ;shop.a=~adb4;shop.b=~0  | ~adb4     | true  | shop/a,b
          9e0d+a9a0;shop.a=9e0d~826c shop/a         | 9e0d+a9a0;shop.a=9e0d~826c | 9e0d~826c | true | shop/a
          shop/a;b=c~1                              | ''                       | ''        | false | shop/a;b=c~1
          70bb60dea67a81f0/                         | ''                       | ''        | false | 70bb60dea67a81f0/
          fe28 70bb60dea67a81f0/                    | fe28                     | fe28      | false | 70bb60dea67a81f0/
          a text without slashes                    | ''                       | ''        | false | a text without slashes
          """)
  void separatesTheRulesFromTheSelection(
      String text, String rules, String ofCollection, boolean hasViews, String selection) {
    StoredScope scope = new StoredScope(text);

    assertThat(scope.rules().text()).isEqualTo(rules);
    assertThat(scope.rules().of(new Namespace("shop", "a"))).isEqualTo(ofCollection);
    assertThat(scope.hasViews()).isEqualTo(hasViews);
    assertThat(scope.selection()).isEqualTo(selection);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # scope                               | named                   | included
          ''                                    | shop.a shop.b staff.a   | shop.a shop.b staff.a
          shop/*                                | shop.a shop.b           | shop.a shop.b
          fe28 shop/a,c_*                       | shop.a                  | shop.a
          shop/*/-b,-c                          | shop.a shop.b           | shop.a
          shop/*/-b/delete,insert               | shop.a shop.b           | shop.a
          shop/*/delete,insert/03f1             | shop.a shop.b           | shop.a shop.b
          */*/-shop.b                           | shop.a shop.b staff.a   | shop.a staff.a
          */s*.a                                | shop.a staff.a          | shop.a staff.a
          */*/{"collections": ["shop/x"]}       | shop.a shop.b staff.a   | shop.a shop.b staff.a
          70bb60dea67a81f0/                     | ''                      | ''
          """)
  void findsTheCollections(String text, String named, String included) {
    assertThat(among(new StoredScope(text).named()::includes)).isEqualTo(named);
    assertThat(among(new StoredScope(text).included())).isEqualTo(included);
  }

  private static String among(Predicate<Namespace> test) {
    return Stream.of("shop.a", "shop.b", "staff.a")
        .filter(it -> test.test(Namespace.parse(it)))
        .collect(Collectors.joining(" "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/a                   | shop/b,c/insert            | true
          shop/a                   | staff/a                    | false
          shop/a                   | */shop.a                   | false
          shop/a                   | ''                         | false
          fe28 shop/a              | fe28 shop/b                | true
          fe28 shop/a              | shop/a                     | false
          ;shop.a=03f1 shop/a      | ;shop.a=03f2 shop/a        | false
          ;a.*=1;*.b=2 */*         | ;*.b=2;a.*=1 */*           | false
          ;shop.v=~adb4 shop/v     | ;shop.w=~826c shop/w       | true
          ;shop.v=~adb4 shop/v     | shop/v                     | true
          9e0d;shop.v=9e0d~1 shop/v | 9e0d shop/a               | true
          +a9a0;shop.v=~1 shop/v   | ;shop.v=~1 shop/v          | false
          """)
  void comparesTheDatabaseAndTheSettingsForDocuments(String one, String other, boolean areSame) {
    assertThat(new StoredScope(one).describesSameDocumentsAs(new StoredScope(other)))
        .isEqualTo(areSame);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/a/insert,update        | false
          fe28 shop/*/-logs/insert    | false
          shop/a/delete,insert        | true
          shop/*                      | true
          shop/insert,update          | true
          shop/*/-insert              | true
          shop/a/insert,other         | true
          ''                          | true
          """)
  void readsOperationsOnlyFromAPartOfTheirOwn(String text, boolean hasDeletes) {
    assertThat(new StoredScope(text).operations().contains(Operation.DELETE)).isEqualTo(hasDeletes);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          shop/v      | ;shop.v=~adb4         | ;shop.v=~adb4 shop/v
          9e0d shop/v | 9e0d;shop.v=9e0d~adb4 | 9e0d;shop.v=9e0d~adb4 shop/v
          shop/*/-v   | ''                    | ' shop/*/-v'
          """)
  void theScopeOfViewsReplacesTheRules(String ofSettings, String rules, String expected) {
    StoredScope scope =
        new StoredScope(ofSettings).withRulesOfViews(DocumentFingerprints.parse(rules));

    assertThat(scope.text()).isEqualTo(expected);
    assertThat(scope.rules().text()).isEqualTo(rules);
  }
}
