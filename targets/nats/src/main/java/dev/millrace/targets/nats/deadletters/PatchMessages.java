package dev.millrace.targets.nats.deadletters;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/**
 * Recognizes the stored message of an update without its document. The driver's parser cannot do
 * that, because a user's field may look like Extended JSON without being valid.
 */
final class PatchMessages {
  private PatchMessages() {}

  static boolean isPatch(byte[] body) {
    Set<String> fields = fieldsWithObjects(new String(body, StandardCharsets.UTF_8));
    return fields.contains("updateDescription") && !fields.contains("fullDocument");
  }

  /** The names of the top-level fields whose values are objects. */
  private static Set<String> fieldsWithObjects(String json) {
    Set<String> fields = new HashSet<>();
    String name = "";
    int depth = 0;
    for (int at = 0; at < json.length(); at++) {
      char next = json.charAt(at);
      if (next == '"') {
        int end = endOfString(json, at + 1);
        name = depth == 1 ? json.substring(at + 1, end) : name;
        at = end;
      } else if (next == '{' && ++depth == 2) {
        fields.add(name);
      } else if (next == '}') {
        depth--;
      }
    }
    return fields;
  }

  private static int endOfString(String json, int from) {
    int at = from;
    while (at < json.length() && json.charAt(at) != '"') {
      at += json.charAt(at) == '\\' ? 2 : 1;
    }
    return Math.min(at, json.length());
  }
}
