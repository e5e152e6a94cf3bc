package dev.millrace.targets.mongodb;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.model.Namespace;
import dev.millrace.settings.AddressParts;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Placeholders;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.source.mongo.IgnoredUriParts;
import dev.millrace.source.mongo.MongoUri;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.mongodb.client.DefinitionScope;
import dev.millrace.targets.mongodb.client.MongoSettings;
import dev.millrace.targets.mongodb.client.TargetNames;
import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Registers the target type {@code mongodb}, and reads its settings. */
public final class MongoType implements TargetType {

  private static final Setting<String> URI =
      Setting.secret(
              "uri",
              "the target's connection string; a database in it is ignored.",
              Optional::of,
              MongoUri.EXPECTED)
          .required("");
  private static final Setting<Map<String, String>> NAMESPACES =
      Setting.section(
              "namespaces",
              "other names in the target: `{shop: copy, shop.users: archive.people}`. `shop.*: copy.*` means the same as `shop: copy`.",
              MongoType::namespaces)
          .orElse(Map.of(), "the same names");
  private static final Setting<String> DATABASE =
      Setting.value(
              "database",
              "for Millrace's own collections.",
              Values::database,
              "the name of a database for Millrace's own collections")
          .orElse("millrace");
  private static final Setting<Boolean> INDEXES =
      Setting.truth(
              "indexes",
              "`true` copies only the indexes that a collection has when Millrace creates it; `false` copies none.")
          .orElse(false, "unset");

  private static final Setting<Boolean> DEFINITIONS =
      Setting.truth(
              "definitions",
              "`false` copies only documents. `true` also follows shard keys, and applies to a pipeline that has copied only documents.")
          .orElse(false, "[indexes, options and views](#indexes-and-options)");

  private static final Setting<String> WAY_BACK_OF =
      Setting.<String>value(
              "way_back_of",
              "the pipeline whose cut-over this one [reverses](docs/guides/cutover.md#rollback). `millrace cutover` prints it.",
              Optional::of,
              "the name of a pipeline")
          .orElse("", "none");

  @Override
  public String name() {
    return MongoSettings.TYPE;
  }

  @Override
  public List<String> otherNames() {
    return List.of("mongo");
  }

  @Override
  public String title() {
    return "another MongoDB";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    if (!address.matches("mongodb(\\+srv)?://.*")) {
      return Optional.empty();
    }
    TargetAddress server = TargetAddress.of(URI.key(), address);
    if (MongoUri.fault(address).isPresent()) {
      // Do not take a database name from an invalid URI: what looks like one may be a part of the
      // password.
      return Optional.of(server);
    }
    return MongoUri.database(address)
        // /admin in a URI names the authentication database, not a database to write to.
        .filter(other -> !other.equals(database) && !other.equals("admin"))
        .map(other ->
            new TargetAddress(
                Map.of(URI.key(), address, NAMESPACES.key() + "." + database, other),
                server.secretKeys(),
                "-to-" + other))
        .or(() -> Optional.of(server));
  }

  @Override
  public String exampleAddress() {
    return "mongodb://host/database";
  }

  @Override
  public List<Setting<?>> settings() {
    return Stream.of(
            List.<Setting<?>>of(URI),
            DatabaseLogin.SETTINGS,
            List.<Setting<?>>of(
                NAMESPACES, DATABASE, INDEXES, DEFINITIONS, WAY_BACK_OF, MisfitPolicy.SETTING))
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    String withLogin = MongoUri.withLogin(settings, URI.key(), settings.get(URI));
    reportIgnored(settings, withLogin, pipeline);
    Optional<String> wayBackOf = Optional.of(settings.get(WAY_BACK_OF)).filter(it -> !it.isEmpty());
    if (wayBackOf.isPresent() && !settings.get(DEFINITIONS)) {
      settings.fault(
          WAY_BACK_OF, "a rollback without definitions", "`definitions: true` beside it");
    }
    for (Setting<Boolean> copying : List.of(INDEXES, DEFINITIONS)) {
      if (pipeline.hasViews() && settings.get(copying)) {
        settings.fault(
            copying,
            "true together with views",
            "false, because a view has no indexes or options to copy; create them in the target");
      }
    }
    Placeholders.refuse(
        settings,
        DATABASE,
        "It is only for Millrace's own collections; `namespaces` renames yours");
    return new MongoTarget(
        new Secret(withLogin),
        pipeline.source(),
        settings.get(NAMESPACES),
        settings.get(DATABASE),
        scope(settings, pipeline),
        settings.get(MisfitPolicy.SETTING),
        new AlteredFields(pipeline.privateFields(), pipeline.subset(), pipeline.severalDatabases()),
        wayBackOf);
  }

  private static DefinitionScope scope(Settings settings, TargetContext pipeline) {
    if (settings.get(DEFINITIONS)) {
      return DefinitionScope.ALL;
    }
    if (settings.get(INDEXES)) {
      return DefinitionScope.INDEXES;
    }
    return pipeline.hasViews() || settings.has(INDEXES.key()) || settings.has(DEFINITIONS.key())
        ? DefinitionScope.NONE
        : DefinitionScope.DEFAULT;
  }

  private static void reportIgnored(Settings settings, String uri, TargetContext pipeline) {
    Map<String, String> names = new TargetNames(settings.get(NAMESPACES)).configured();
    List<String> written = new ArrayList<>(List.of(settings.get(DATABASE)));
    names.values().forEach(it -> written.add(it.split("\\.", 2)[0]));
    String read = new AddressParts(pipeline.source().reveal()).path();
    written.add(names.getOrDefault(read, read));
    IgnoredUriParts.of(uri, written::contains, "sink.namespaces", "sink.namespaces")
        .forEach(it -> settings.ignored(URI.key(), it));
    AddressParts address = new AddressParts(uri);
    if (address
        .option("readPreference")
        .filter(it -> !it.equalsIgnoreCase("primary"))
        .isPresent()) {
      settings.ignored(
          URI.key(),
          address.ignoredOption(
              "readPreference", "Millrace uses the target's primary", "Remove it"));
    }
    if (settings.get(DEFINITIONS) && !settings.get(INDEXES)) {
      settings.ignored(
          INDEXES.key(),
          IgnoredSetting.because("`definitions: true` includes indexes", "Remove one of them"));
    }
  }

  private static Map<String, String> namespaces(Settings names) {
    Map<String, String> read = new LinkedHashMap<>();
    for (String name : names.keys()) {
      if (isUnsupportedPattern(name)) {
        names.value(name, Optional::of, "a name");
        names.fault(
            name,
            "a pattern that Millrace cannot follow",
            "database, database.* or database.collection as the key; write a star in a name as \\*");
        continue;
      }

      boolean whole = isDatabase(name);
      if (!whole && !isCollection(name)) {
        names.fault(name, "an invalid name", "database or database.collection as the key");
      }
      names
          .value(
              name,
              text -> Optional.of(text).filter(it -> whole ? isDatabase(it) : isCollection(it)),
              whole ? "a database name, like the key" : "database.collection, like the key")
          .ifPresent(target -> {
            Placeholders.refuse(
                names, name, name + " " + target, "Give each database or collection its own entry");
            add(name, target, read, names);
          });
    }
    return read;
  }

  private static void add(String name, String target, Map<String, String> read, Settings names) {
    Map<String, String> earlier = new TargetNames(read).configured();
    String sameSource = earlier.get(TargetNames.plain(name));
    if (sameSource != null && !sameSource.equals(TargetNames.plain(target))) {
      names.fault(name, "a database that another entry maps to " + sameSource, "only one of them");
    } else if (sameSource == null && earlier.containsValue(TargetNames.plain(target))) {
      names.fault(
          name,
          "a target that another entry already has",
          "a different target for each entry, so that their documents are not mixed");
    }
    read.put(name, target);
  }

  /** mongorestore also has {@code $variables$}, and no collection has a dollar sign in its name. */
  private static boolean isUnsupportedPattern(String text) {
    String unescaped = text.replace(TargetNames.LITERAL_STAR, "");
    return !isDatabase(text) && (unescaped.contains("*") || unescaped.contains("$"));
  }

  private static boolean isDatabase(String text) {
    return Values.database(TargetNames.plain(text)).isPresent();
  }

  private static boolean isCollection(String text) {
    return text.contains(".")
        && !isDatabase(text)
        && !isUnsupportedPattern(text)
        && Values.database(Namespace.parse(text).database()).isPresent()
        && !Namespace.parse(text).collection().isEmpty();
  }
}
