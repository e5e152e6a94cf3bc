package dev.millrace.owner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.checkpoint.internal.scope.RowRules;
import dev.millrace.model.Namespace;
import dev.millrace.source.Subset;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WriterTest {
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final String RULES = "f1+p1 private=p1 shop.users,a1,email";
  private static final Writer WRITER =
      Writer.ofTexts("shop", "", "", RULES, false, "")
          .with(new WriterDetails("shop/a b,~c/-d", "{shop=copy}", true));

  @Test
  void theStoredRecordKeepsAllDetails() {
    assertThat(Writer.of(WRITER.toDocument())).isEqualTo(WRITER);
  }

  @Test
  void theDetailsHaveTheTextThatEarlierReleasesStore() {
    String stored =
        RULES
            + " ~collections,0,shop%2Fa+b%2C%7Ec%2F-d ~naming,0,%7Bshop%3Dcopy%7D ~removed,0,true";

    assertThat(WRITER.rulesText()).isEqualTo(stored);
    assertThat(Writer.ofTexts("shop", "", "", stored, false, "")).isEqualTo(WRITER);
  }

  @Test
  void theFiltersAndRefusalsThatAnEarlierReleaseHasStoredAreIgnored() {
    String stored = RULES + " ~filters,0,f0 ~refused,0,shop.users,shop.orders";

    assertThat(Writer.ofTexts("shop", "", "", stored, false, "").rulesText()).isEqualTo(RULES);
  }

  @Test
  void aRecordWithoutDetailsKeepsItsText() {
    assertThat(Writer.ofTexts("shop", "", "", RULES, false, "").rulesText()).isEqualTo(RULES);
  }

  @Test
  void theParserOfAnOlderNeighbourFindsTheSameRulesBesideTheDetails() {
    RowRules read = RowRules.parse(WRITER.rulesText());

    assertThat(read.fingerprintOf(USERS)).isEqualTo(WRITER.rules().fingerprintOf(USERS));
    assertThat(WRITER.rules().mayExpose(read, USERS)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {}              | email       | false
          {email: 0}      | email       | true
          {emails: 0}     | email       | false
          {name: 1}       | email       | true
          {_id: 1}        | email       | true
          {email: 1}      | email       | false
          {card: 0}       | card.number | true
          {card: 0}       | card.*      | true
          {"card.cvc": 0} | card.*      | false
          {"card.cvc": 0} | card        | false
          {"card.cvc": 1} | card        | false
          {"card.cvc": 1} | card.*      | false
          {"card.cvc": 1} | card.number | true
          {card: 1}       | card.number | false
          """)
  void aProjectionHidesAFieldOnlyIfNoPartOfItPasses(
      String projection, String path, boolean isHidden) {
    Subset subset = new Subset(new BsonDocument(), BsonDocument.parse(projection));

    assertThat(ProjectedFields.removes(subset, path)).isEqualTo(isHidden);
  }
}
