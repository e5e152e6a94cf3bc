package dev.millrace.targets.crate;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Placeholders;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The target type {@code crate} and its settings. */
public final class CrateType implements TargetType {
  static final String NAME = "crate";
  static final String DEFAULT_SCHEMA = "doc";

  private static final Setting<List<CrateUrl>> URL =
      Setting.list(
          "url",
          "or `urls` (one is required): `http://host:4200`, `https://…` or `crate://…?ssl=true&schema=…`, used in turn.",
          true,
          CrateUrl::parse,
          CrateUrl.EXPECTED);
  private static final Setting<List<CrateUrl>> URLS =
      Setting.list("urls", "see `url`.", true, CrateUrl::parse, CrateUrl.EXPECTED);
  private static final Setting<String> SCHEMA =
      Setting.text("schema", "the schema of all tables.", "the name of a schema")
          .defaultsTo("the URL's, or `doc`");
  private static final Setting<Boolean> NATIVE =
      Setting.truth(
              "native",
              "`true` gives new tables [columns of the BSON types](#native-tables), and `false` [Extended JSON](#extended-json).")
          .defaultsTo(
              "`false` if `json` is set; else the pipeline's format, which is `true` for a new one");
  private static final Setting<Integer> SHARDS =
      Setting.value(
              "shards",
              "the number of [shards](#shards) of each new table.",
              Values.between(1, 999),
              "a number from 1 to 999")
          .defaultsTo("CrateDB's");
  private static final Setting<CrateObjects> OBJECT =
      Setting.choice(
              "object",
              "`dynamic` indexes each field as a column; `ignored` accepts every value and indexes nothing.",
              CrateObjects.class)
          .orElse(CrateObjects.DYNAMIC);
  private static final Setting<OnMisfit> ON_MISFIT =
      Setting.choice(
              "on_misfit", "[`text`, `dead_letter` or `stop`](#rejected-values).", OnMisfit.class)
          .orElse(OnMisfit.TEXT);
  private static final Setting<OnForeignTable> ON_FOREIGN_TABLE =
      Setting.choice(
              "on_foreign_table",
              "`refuse` or `set_aside` a [table without a suitable key](#existing-tables).",
              OnForeignTable.class)
          .orElse(OnForeignTable.REFUSE);

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<String> otherNames() {
    return List.of("cratedb");
  }

  @Override
  public String title() {
    return "CrateDB";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    return Optional.of(address)
        .filter(it -> it.matches("crate://.*|https?://.*:4200([/?].*)?"))
        .map(it -> TargetAddress.of(URL.key(), it));
  }

  @Override
  public String exampleAddress() {
    return "crate://host:4200";
  }

  @Override
  public List<Setting<?>> settings() {
    List<Setting<?>> all = new ArrayList<>(List.of(URL, URLS));
    all.addAll(DatabaseLogin.SETTINGS);
    all.add(SCHEMA);
    TableOptions.SETTINGS.stream().filter(it -> it != MisfitPolicy.SETTING).forEach(all::add);
    all.addAll(List.of(NATIVE, SHARDS, OBJECT, ON_MISFIT, ON_FOREIGN_TABLE));
    return all;
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    List<CrateUrl> urls = urls(settings);
    Optional<DatabaseLogin> ofUrl = urls.stream().flatMap(url -> url.login().stream()).findFirst();
    Optional<DatabaseLogin> login =
        DatabaseLogin.in(settings, ofUrl.map(DatabaseLogin::user)).or(() -> ofUrl);
    Optional<String> schema =
        settings
            .find(SCHEMA)
            .or(() -> urls.stream().flatMap(url -> url.schema().stream()).findFirst());
    schema.ifPresent(it -> Placeholders.refuse(settings, SCHEMA.key(), it, Placeholders.USE_TABLE));
    TableOptions configured = TableOptions.in(settings, MisfitPolicy.DEAD_LETTER);
    TableOptions tables =
        urls.stream()
            .flatMap(url -> url.table().stream())
            .findFirst()
            .filter(any -> !settings.has("table"))
            .map(name -> configured.named(new TableName(name)))
            .orElse(configured);
    CrateTarget target =
        new CrateTarget(
            urls.stream().map(CrateUrl::node).toList(),
            login,
            schema.orElse(DEFAULT_SCHEMA),
            tables,
            settings.get(OBJECT),
            settings.get(ON_MISFIT),
            settings.get(ON_FOREIGN_TABLE),
            nativeSetting(settings),
            settings.find(SHARDS));
    String key = (settings.has(URL) ? URL : URLS).key();
    urls.forEach(url -> url.ignoredBy(target).forEach(it -> settings.ignored(key, it)));
    return target;
  }

  /** A user who chooses a JSON format expects {@code data} in that format. */
  private static Optional<Boolean> nativeSetting(Settings settings) {
    return settings
        .find(NATIVE)
        .or(() -> settings.has(TableOptions.JSON) ? Optional.of(false) : Optional.empty());
  }

  private static List<CrateUrl> urls(Settings settings) {
    if (settings.has(URL) && settings.has(URLS)) {
      settings.fault(URLS, "both url and urls", "only one of them");
    }
    if (!settings.has(URL) && !settings.has(URLS)) {
      settings.fault(URL, "nothing", CrateUrl.EXPECTED);
    }
    List<CrateUrl> urls = new ArrayList<>();
    settings.find(URL).ifPresent(urls::addAll);
    settings.find(URLS).ifPresent(urls::addAll);
    return urls;
  }
}
