package dev.millrace.testing;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.bson.BsonDateTime;
import org.bson.BsonDecimal128;
import org.bson.BsonDocument;
import org.bson.BsonDouble;
import org.bson.BsonInt32;
import org.bson.BsonInt64;
import org.bson.BsonNull;
import org.bson.BsonString;
import org.bson.BsonValue;
import org.bson.types.Decimal128;

/** A field, with the forms in which applications and their drivers write its values. */
record ApplicationField(String name, Content content, List<Form> forms) {
  private static final long FIFTY_YEARS_MILLIS = 50 * 365 * 86_400_000L;

  private static final Form WHOLE = random -> new BsonInt32(random.nextInt(-10, 1_000));
  private static final Form LARGE = random -> new BsonInt64(random.nextLong(1L << 32, 1L << 36));
  private static final Form BEYOND_DOUBLES =
      random -> new BsonInt64(random.nextLong(1L << 53, 1L << 56) | 1);
  private static final Form CENTS = random -> new BsonDouble(random.nextInt(100_000) / 100.0);
  private static final Form WHOLE_DOUBLE = random -> new BsonDouble(random.nextInt(100));
  private static final Form FRACTION = random -> new BsonDouble(random.nextDouble());
  private static final Form MONEY =
      random -> new BsonDecimal128(new Decimal128(BigDecimal.valueOf(random.nextInt(100_000), 2)));
  private static final Form DATE = random -> new BsonDateTime(random.nextLong(FIFTY_YEARS_MILLIS));
  private static final Form BEFORE_1970 =
      random -> new BsonDateTime(-random.nextLong(FIFTY_YEARS_MILLIS));
  private static final Form TEXT = random -> new BsonString("SW" + random.nextInt(20));
  private static final Form NULL = random -> BsonNull.VALUE;

  static final List<ApplicationField> ALL =
      List.of(
          new ApplicationField("quantity", Content.NUMBERS, List.of(WHOLE, NULL)),
          new ApplicationField("price", Content.NUMBERS, List.of(WHOLE, CENTS)),
          new ApplicationField(
              "ratio", Content.NUMBERS, List.of(WHOLE, WHOLE_DOUBLE, FRACTION, NULL)),
          new ApplicationField("bytes", Content.NUMBERS, List.of(WHOLE, LARGE)),
          new ApplicationField("serial", Content.NUMBERS, List.of(BEYOND_DOUBLES)),
          new ApplicationField("balance", Content.NUMBERS, List.of(WHOLE, MONEY, CENTS)),
          new ApplicationField("born", Content.DATES, List.of(DATE, BEFORE_1970, NULL)),
          new ApplicationField("postcode", Content.MIXED, List.of(WHOLE, TEXT)),
          new ApplicationField("shipped", Content.MIXED, List.of(DATE, TEXT, WHOLE)));

  enum Content {
    NUMBERS,
    DATES,
    MIXED
  }

  interface Form {
    BsonValue draw(Random random);
  }

  /** Consecutive seeds let each form of each field come first. Later documents lack some fields. */
  static List<BsonDocument> documents(int seed, int count) {
    Random random = new Random(seed);
    List<BsonDocument> documents = new ArrayList<>();
    for (int id = 0; id < count; id++) {
      BsonDocument document = new BsonDocument("_id", new BsonInt32(id));
      for (ApplicationField field : ALL) {
        int forms = field.forms.size();
        if (id == 0 || random.nextInt(10) > 0) {
          document.append(
              field.name,
              field.forms.get(id == 0 ? seed % forms : random.nextInt(forms)).draw(random));
        }
      }
      documents.add(document);
    }
    return documents;
  }
}
