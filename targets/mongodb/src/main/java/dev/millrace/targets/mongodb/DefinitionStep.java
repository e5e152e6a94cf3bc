package dev.millrace.targets.mongodb;

import java.util.List;
import org.bson.BsonDocument;

/** One change of a target collection's definition. */
sealed interface DefinitionStep {
  /** Names the change, and none of the definition's values: {@code create index email_1}. */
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
   * @param changes the arguments of one {@code collMod} each
   */
  record Modify(String what, List<BsonDocument> changes) implements DefinitionStep {}

  /**
   * @param refines whether the collection is sharded by a prefix of the key
   */
  record Shard(BsonDocument key, boolean refines) implements DefinitionStep {
    @Override
    public String what() {
      return "shard by " + BsonValues.text(key);
    }
  }
}
