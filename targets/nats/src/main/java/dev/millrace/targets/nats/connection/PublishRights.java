package dev.millrace.targets.nats.connection;

import java.util.List;
import org.bson.BsonArray;
import org.bson.BsonDocument;

/**
 * The subjects to which a user may publish, from {@code $SYS.REQ.USER.INFO}. An empty allow list
 * allows all subjects, and the deny list takes precedence.
 */
public record PublishRights(List<String> allowed, List<String> denied) {
  static final PublishRights ALL = new PublishRights(List.of(), List.of());

  /** Parses the server's reply. */
  static PublishRights of(BsonDocument info) {
    BsonDocument none = new BsonDocument();
    BsonDocument publish =
        info.getDocument("data", none)
            .getDocument("permissions", none)
            .getDocument("publish", none);
    return new PublishRights(texts(publish, "allow"), texts(publish, "deny"));
  }

  private static List<String> texts(BsonDocument in, String key) {
    return in.getArray(key, new BsonArray()).stream().map(it -> it.asString().getValue()).toList();
  }

  public boolean include(String subject) {
    return (allowed.isEmpty()
            || allowed.stream().anyMatch(it -> SubjectPatterns.covers(it, subject)))
        && denied.stream().noneMatch(it -> SubjectPatterns.covers(it, subject));
  }
}
