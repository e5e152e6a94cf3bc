package dev.millrace.checkpoint.internal.scope;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Checkpoint;
import dev.millrace.model.Namespace;
import dev.millrace.model.Position;
import dev.millrace.model.Term;
import java.util.Map;
import java.util.UUID;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;

class FormerNamesTest {
  private static final Namespace USERS = new Namespace("shop", "users");
  private static final Namespace STAFF = new Namespace("shop", "staff");
  private static final Namespace ODD = new Namespace("shop", "a b=c,d@1.2 ü");

  @Test
  void aCheckpointKeepsAnyNameBesideItsOtherSettings() {
    Checkpoint plain =
        Checkpoint.initial(
                Position.of(
                    BsonDocument.parse("{_data: '826553F100000000012B022C01002900000000'}")),
                new Term(1))
            .withSettings("sink.table=x@1.2");
    FormerNames names =
        FormerNames.NONE.renamed(USERS, ODD).renamed(ODD, STAFF).renamed(USERS, ODD);

    Checkpoint stored = Checkpoint.of(names.notedIn(plain).toDocument());

    assertThat(FormerNames.in(stored).of(STAFF)).containsOnly(USERS, ODD);
    assertThat(FormerNames.in(stored)).isEqualTo(names);
    assertThat(FormerNames.NONE.notedIn(stored).settings()).isEqualTo(plain.settings());
  }

  @Test
  void aListingShowsThatTwoCollectionsHaveExchangedTheirNames() {
    UUID one = UUID.fromString("00000000-0000-4000-8000-000000000001");
    UUID other = UUID.fromString("00000000-0000-4000-8000-000000000002");

    FormerNames names =
        FormerNames.NONE
            .renamed(USERS, ODD)
            .afterListing(Map.of(USERS, one, STAFF, other), Map.of(USERS, other, STAFF, one));

    assertThat(names.of(USERS)).containsOnly(STAFF);
    assertThat(names.of(STAFF)).containsOnly(USERS);
    assertThat(names.of(ODD)).isEmpty();
  }
}
