package dev.millrace.source.mongo;

import dev.millrace.settings.AddressParts;
import dev.millrace.settings.IgnoredSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the parts of a MongoDB connection string that the driver accepts and Millrace overrules.
 */
public final class IgnoredUriParts {
  private static final List<String> READ_AND_WRITE_CONCERNS =
      List.of("readConcernLevel", "w", "wtimeoutMS", "wtimeout", "journal", "j", "safe");

  /** Options that need no warning, because they request what Millrace does anyway. */
  private static final List<String> AGREEING_VALUES = List.of("majority", "true");

  private IgnoredUriParts() {}

  /**
   * @param uri with the login that Millrace uses
   * @param isUsed whether the pipeline reads or writes a database
   * @param databaseKey the setting that chooses the database
   * @param collectionKey the setting that chooses collections
   */
  public static List<IgnoredSetting> of(
      String uri, Predicate<String> isUsed, String databaseKey, String collectionKey) {
    if (MongoUri.fault(uri).isPresent()) {
      return List.of();
    }
    AddressParts address = new AddressParts(uri.replace(';', '&'));
    List<IgnoredSetting> ignored = new ArrayList<>();
    String[] names = address.path().split("[./]", 2);
    if (!names[0].isEmpty() && !names[0].equals("admin") && !isUsed.test(names[0])) {
      boolean isOfLogin = address.hasLogin() && address.option("authSource").isEmpty();
      ignored.add(
          new IgnoredSetting(
              isOfLogin ? "except for the login, the database" : "the database",
              "`%s` chooses the database".formatted(databaseKey),
              isOfLogin
                  ? "Name it there, or move it to the option `authSource`"
                  : "Name it there, or remove it"));
    }
    if (names.length > 1) {
      ignored.add(
          new IgnoredSetting(
              "the collection",
              "`%s` chooses collections".formatted(collectionKey),
              "Move it there"));
    }
    for (String option : READ_AND_WRITE_CONCERNS) {
      if (address.option(option).filter(it -> !AGREEING_VALUES.contains(it)).isPresent()) {
        ignored.add(
            address.ignoredOption(
                option, "Millrace sets its own read and write concerns", "Remove it"));
      }
    }
    return ignored;
  }
}
