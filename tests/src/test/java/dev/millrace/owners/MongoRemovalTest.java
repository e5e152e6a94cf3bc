package dev.millrace.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.mongodb.client.MongoCollection;
import com.mongodb.client.MongoDatabase;
import com.mongodb.client.model.Filters;
import com.mongodb.client.model.Updates;
import dev.millrace.lab.Lab;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bson.Document;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MongoRemovalTest extends OwnedRemovalCases {
  private static final Pattern DROP =
      Pattern.compile("db.getSiblingDB\\(\"(.*)\"\\).getCollection\\(\"(.*)\"\\).drop\\(\\)");

  private final MongoDatabase copy = Lab.mongo().client().getDatabase(database + "_copy");
  private final MongoDatabase own = Lab.mongo().client().getDatabase(database + "_own");

  @AfterEach
  void dropTarget() {
    stopAll();
    copy.drop();
    own.drop();
  }

  @Override
  String sink() {
    return "type: mongodb, uri: '%s', database: %s, namespaces: {%s: %s}"
        .formatted(Lab.mongo().uri(), own.getName(), database, copy.getName());
  }

  @Override
  void execute(String command) {
    Matcher drop = DROP.matcher(command);
    assertThat(drop.matches()).as(command).isTrue();
    Lab.mongo().client().getDatabase(drop.group(1)).getCollection(drop.group(2)).drop();
  }

  @Override
  boolean hasCommitPoint() {
    return own.getCollection("commits").countDocuments() > 0;
  }

  @Test
  void theLastDropLeavesOnlyTheTerm() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    source.getCollection("orders").createIndex(new Document("n", 1));
    source.createView("recent", "orders", List.of());
    Neighbour shop = pipeline(name, "", ", definitions: true", "").start().awaitConsistent();
    await().until(() -> copy.listCollectionNames().into(new ArrayList<>()).contains("recent"));
    shop.close();

    dropAsAdvised(remove(shop));
    remove(shop);

    assertThat(copy.listCollectionNames()).isSubsetOf("system.views");
    assertThat(own.listCollectionNames())
        .filteredOn(it -> own.getCollection(it).countDocuments() > 0)
        .containsExactly("state");
  }

  @Test
  void aViewThatHasPassedToASuccessorGetsNoDropCommand() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    source.createView("recent", "orders", List.of());
    Neighbour shop = pipeline(name, "", ", definitions: true", "").start().awaitConsistent();
    await().until(() -> copy.listCollectionNames().into(new ArrayList<>()).contains("recent"));
    shop.close();
    pipeline("next", "", ", definitions: true", "").start().awaitConsistent();

    assertThat(remove(shop)).doesNotContain(".drop()");
  }

  @Test
  void theRecordOfACutOverStaysAndNoDropIsAdvised() throws Exception {
    OwnerCases.insert(source, "orders", 0, 2);
    Neighbour shop = pipeline(name, "");
    shop.start().awaitConsistent().close();
    MongoCollection<Document> state = own.getCollection("state");
    state.updateOne(
        Filters.eq(name), Updates.set("cutover.last", state.find().first().get("checkpoint")));
    assertThat(shop.command("remove", "--yes").err()).contains("is incomplete");

    state.updateOne(Filters.eq(name), Updates.set("cutover.notes", List.of()));
    own.getCollection("owners").deleteMany(new Document());
    assertThat(remove(shop)).contains("record of the cut-over").doesNotContain("drop()");

    assertThat(hasCommitPoint()).isFalse();
    assertThat(shop.start().awaitStopped().code()).isEqualTo("MR-MONGODB-CUT-OVER");
  }
}
