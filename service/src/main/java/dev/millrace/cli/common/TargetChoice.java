package dev.millrace.cli.common;

import dev.millrace.config.ConfigDraft;
import dev.millrace.model.MillraceException;
import dev.millrace.settings.Addresses;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.TargetTypes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The target that an address on the command line selects. */
record TargetChoice(TargetType type, TargetAddress address) {
  /**
   * @param database the database of the source
   */
  static TargetChoice of(String address, String database) {
    List<TargetChoice> found = new ArrayList<>();
    for (TargetType type : TargetTypes.all()) {
      if (address.equalsIgnoreCase(type.name() + ":")) {
        return new TargetChoice(type, TargetAddress.DEFAULTS);
      }
      try {
        type.recognize(address, database).ifPresent(it -> found.add(new TargetChoice(type, it)));
      } catch (MillraceException unclear) {
        throw CommandFailure.usage(unclear.failure().message());
      }
    }
    if (found.isEmpty() && address.matches("(?i)https://.*")) {
      // A hosted service can have any port. Its address goes to a target that knows NAME+https://.
      for (TargetType type : TargetTypes.all()) {
        type.recognize(type.name() + "+" + address, database)
            .ifPresent(it -> found.add(new TargetChoice(type, it)));
      }
    }
    // Neither message shows the address, which may contain a password.
    if (found.isEmpty()) {
      throw CommandFailure.usage(FileFormats.adviceFor(address).orElseGet(() -> unknown(address)));
    }
    if (found.size() > 1) {
      throw CommandFailure.usage(
          "TARGET fits several targets. Write one of %s instead, and give its settings with --set"
              .formatted(found.stream().map(it -> it.type().name() + ":").toList()));
    }
    return found.getFirst();
  }

  private static String unknown(String address) {
    return "TARGET is %s. Write it like one of these:%n%s%n%s"
        .formatted(
            address.isEmpty() ? "empty" : "not the address of a known target",
            String.join("\n", examples()),
            FileFormats.OVERVIEW);
  }

  /** One line for each type of target. */
  static List<String> examples() {
    return TargetTypes.all().stream()
        .map(type -> "  %-32s  %s".formatted(type.exampleAddress(), type.title()))
        .toList();
  }

  /** Adds or replaces a setting that is given as {@code KEY=VALUE}. */
  TargetChoice with(String assignment) {
    String[] parts = assignment.replaceFirst("^sink\\.", "").split("=", 2);
    if (parts.length < 2 || !parts[0].matches("[^:@]+") || parts[0].equals("type")) {
      throw CommandFailure.usage(
          "--set needs a setting of the target as KEY=VALUE, such as --set schema=mongo");
    }
    String key = parts[0];
    String value = parts[1];
    Map<String, String> settings = new HashMap<>(address.settings());
    settings.put(key, value);
    Set<String> secret = new HashSet<>(address.secretKeys());
    if (Addresses.isNameOfSecret(key) || Addresses.hasSecret(value) || value.contains("@")) {
      secret.add(key);
    }
    return new TargetChoice(type, new TargetAddress(settings, secret, address.nameSuffix()));
  }

  void writeTo(ConfigDraft draft) {
    draft.set("sink.type", type.name());
    new TreeMap<>(address.settings())
        .forEach((key, value) -> {
          if (address.secretKeys().contains(key)) {
            draft.setSecret("sink." + key, value, type.name() + "_" + key);
          } else if (key.startsWith("collections.") && value.startsWith("{")) {
            draft.setMapping("sink." + key, value);
          } else {
            draft.set("sink." + key, value);
          }
        });
  }

  /** A text that differs between targets, and stays the same if only a login changes. */
  String identity() {
    Map<String, String> place = new TreeMap<>(address.settings());
    place.keySet().removeIf(key -> key.equals("user") || Addresses.isNameOfSecret(key));
    // A copy must find its position again after the format of new tables was set or unset.
    place.remove("native");
    place.replaceAll((key, value) -> value.replaceAll("(?<=://)[^/]*@|/$", ""));
    return type.name() + place;
  }
}
