package dev.millrace.targets.mongodb.definitions;

import dev.millrace.targets.mongodb.client.BsonValues;
import java.util.List;
import org.bson.BsonDocument;

/** One change of a target collection's definition. */
public sealed interface DefinitionStep {
  /**
   * Describes the change for messages, such as {@code create index email_1}. It quotes no filter or
   * validator, which may have private values.
   */
  String what();

  record DropIndex(IndexSpec index) implements DefinitionStep {
    @Override
    public String what() {
      return "drop index " + index.name();
    }
  }

  record CreateIndex(IndexSpec index) implements DefinitionStep {
    @Override
    public String what() {
      return "create index " + index.name();
    }
  }

  /**
   * Changes options of the collection or of an index.
   *
   * @param changes each element has the arguments of one {@code collMod} command
   */
  record Modify(String what, List<BsonDocument> changes) implements DefinitionStep {}

  /**
   * Sets the shard key.
   *
   * @param refines whether the collection is already sharded by a prefix of this key
   */
  record Shard(BsonDocument key, boolean refines) implements DefinitionStep {
    @Override
    public String what() {
      return "shard by " + BsonValues.text(key);
    }
  }
}
