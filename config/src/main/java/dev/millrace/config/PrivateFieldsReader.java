package dev.millrace.config;

import dev.millrace.model.NamePattern;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.PrivateFields.Field;
import dev.millrace.source.PrivateFields.Treatment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Reads which fields are masked, hashed or excluded. */
final class PrivateFieldsReader {
  private static final int MIN_KEY = 16;
  private static final String ALL = "*";
  private static final String KEY = "hash_key";
  private static final String PATH =
      "field paths such as email, items.price (of each element) or address.* (all fields in address). _id cannot be private, because Millrace finds rows and documents by it";

  private final Section section;
  private final List<String> followed;
  private final boolean deployment;
  private final Optional<String> database;
  private final List<Field> fields = new ArrayList<>();

  /**
   * @param followed names and patterns of the pipeline's collections; empty for all
   * @param deployment whether names of collections begin with their database
   */
  PrivateFieldsReader(
      Section section, List<String> followed, boolean deployment, Optional<String> database) {
    this.database = database;
    this.section = section;
    this.followed = CollectionNames.withAndWithoutDatabase(followed, database);
    this.deployment = deployment;
  }

  PrivateFields read() {
    read(section, ALL);
    Section collections = section.section("collections");
    for (String name : collections.keys()) {
      Section one = collections.section(name);
      String bare = CollectionNames.withoutDatabase(name, database);
      if (!CollectionNames.isValid(name, deployment)) {
        collections.fault(
            name,
            "an invalid name",
            deployment ? CollectionNames.IN_DEPLOYMENT : CollectionNames.IN_DATABASE);
      } else if (!followed.isEmpty()
          && followed.stream()
              .noneMatch(each -> NamePattern.meet(each, name) || NamePattern.meet(each, bare))) {
        // Reject a name that matches no followed collection: a typo would leave the fields
        // readable.
        collections.fault(
            name, "a collection that source.collections does not contain", "one that it contains");
      }
      int first = fields.size();
      read(one, bare);
      if (!NamePattern.matches(bare, name)) {
        // In database "shop", "shop.users" can mean "users" or a collection with that whole name.
        List.copyOf(fields.subList(first, fields.size())).stream()
            .map(field -> new Field(name, field.path(), field.treatment()))
            .filter(field -> fields.stream().noneMatch(field::overlaps))
            .toList()
            .forEach(fields::add);
      }
      one.finish();
    }
    Optional<String> key =
        section.secret(
            KEY,
            text -> Optional.of(text).filter(it -> it.length() >= MIN_KEY),
            "a secret of at least %d characters, such as \"${HASH_KEY}\"".formatted(MIN_KEY));
    boolean hashes = fields.stream().anyMatch(field -> field.treatment() == Treatment.HASH);
    if (hashes && !section.has(KEY)) {
      section.fault(KEY, "nothing", "a secret of at least %d characters".formatted(MIN_KEY));
    }
    if (!hashes) {
      section.ignored(
          KEY,
          IgnoredSetting.because("no field is hashed", "Name the fields in `hash`, or remove it"));
    }
    List<String> asWritten =
        section.list(
            "as_written",
            false,
            text -> Optional.of(text).filter(it -> !it.isEmpty()),
            "names of fields or collections");
    section.finish();
    return new PrivateFields(fields, hashes ? key.orElse("") : "", asWritten);
  }

  private void read(Section at, String collections) {
    read(at, "mask", Treatment.MASK, collections);
    read(at, "hash", Treatment.HASH, collections);
    read(at, "exclude", Treatment.EXCLUDE, collections);
  }

  private void read(Section at, String key, Treatment treatment, String collections) {
    for (String path : at.list(key, false, text -> Optional.of(text).filter(Field::isPath), PATH)) {
      Field field = new Field(collections, path, treatment);
      Optional<Field> other = fields.stream().filter(field::overlaps).findFirst();
      if (other.isPresent()) {
        at.fault(
            key,
            "%s, which overlaps with %s in %s"
                .formatted(path, other.get().path(), word(other.get().treatment())),
            "each field once");
      } else {
        fields.add(field);
      }
    }
  }

  private static String word(Treatment treatment) {
    return treatment.name().toLowerCase(Locale.ROOT);
  }
}
