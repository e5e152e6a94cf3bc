package dev.millrace.targets.opensearch;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.json.JsonMode;
import dev.millrace.model.NamePattern;
import dev.millrace.settings.DatabaseLogin;
import dev.millrace.settings.Placeholders;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.table.TableName;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.opensearch.client.Cluster;
import dev.millrace.targets.opensearch.client.Login;
import dev.millrace.targets.opensearch.index.DocumentIds;
import dev.millrace.targets.opensearch.index.IndexNames;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The target type {@code opensearch}, also called {@code elasticsearch}, and its settings. */
public final class SearchType implements TargetType {
  static final String NAME = "opensearch";

  private static final Setting<List<SearchUrl>> URL =
      Setting.list(
              "url",
              "one or several nodes: `opensearch://host:9200`, `opensearch+https://…`, the same with `elasticsearch`, or `http(s)://…`. A path is that of a proxy.",
              true,
              SearchUrl::parse,
              SearchUrl.EXPECTED)
          .required(List.of());
  private static final Setting<Secret> API_KEY =
      Setting.secret(
          "api_key",
          "Elasticsearch's API key: the `encoded` form, or `id:api_key`.",
          text -> Optional.of(text).filter(it -> it.matches("\\p{Graph}+")).map(Secret::new),
          "an API key without spaces");
  private static final Setting<String> AWS_REGION =
      Setting.value(
          "aws_region",
          "signs requests for Amazon OpenSearch Service in this region.",
          text -> Optional.of(text.toLowerCase(Locale.ROOT)).filter(it -> it.matches("[a-z0-9-]+")),
          "a region such as eu-west-1");
  private static final Setting<Path> AUTHORITY = Setting.path("ca", "");
  private static final Setting<String> SERVER_NAME =
      Setting.value(
          "server_name",
          "",
          text ->
              Optional.of(text).filter(it -> it.matches("\\p{Alnum}([-.\\p{Alnum}]*\\p{Alnum})?")),
          "a host name such as node-0.example.com");
  private static final Setting<Tls> TLS =
      Setting.section(
          "tls",
          "`ca` (the JDK's authorities): a PEM file with the certificates to trust. `server_name`: the name that the certificate must have, if it lacks the host name of the address.",
          it -> new Tls(it.find(AUTHORITY), it.find(SERVER_NAME)));
  private static final Setting<String> PREFIX =
      Setting.value(
              "prefix",
              "begins the name of each index, also of Millrace's own. Give each MongoDB deployment its own.",
              text ->
                  Optional.of(text)
                      .filter(it ->
                          it.matches("([a-z0-9][-a-z0-9_.]*)?")
                              && it.length() <= IndexNames.MAX_PREFIX),
              "up to 50 small letters, digits, dots, hyphens and underscores, beginning with a letter or digit")
          .orElse("", "none");
  private static final Setting<TableName> TABLE =
      Setting.value(
              "table",
              "index name; may contain `{database}` and `{collection}`.",
              TableName::parse,
              "an index name, which can contain {database} and {collection}")
          .defaultsTo("{collection}; with `monstache`, {database}.{collection}");
  private static final Setting<Map<String, String>> INDEXES =
      Setting.section(
          "indexes",
          "other names for single indexes, by the name that `table` gives: `{products: catalog}`.",
          SearchType::indexes);
  private static final Setting<Boolean> MONSTACHE =
      Setting.truth(
              "monstache",
              "`true` uses [monstache's index names, ids and `.keyword` fields](docs/guides/from-monstache.md).")
          .orElse(false);

  private static final Setting<Boolean> NATIVE =
      Setting.truth("native", "whether new indexes get the application's ids, points and vectors.")
          .defaultsTo("the pipeline's stored format; true for a new one; false with `monstache`");

  private record Tls(Optional<Path> authority, Optional<String> serverName) {
    static final Tls USUAL = new Tls(Optional.empty(), Optional.empty());
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<String> otherNames() {
    return List.of("elasticsearch");
  }

  @Override
  public String title() {
    return "OpenSearch/Elasticsearch";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    return Optional.of(SearchUrl.withSmallScheme(address))
        .filter(it -> it.matches(SearchUrl.OWN_SCHEME + "://.*|https?://.*:9200(/.*)?"))
        .map(it -> TargetAddress.of(URL.key(), it));
  }

  @Override
  public String exampleAddress() {
    return "opensearch://host:9200";
  }

  @Override
  public List<Setting<?>> settings() {
    List<Setting<?>> all = new ArrayList<>(List.of(URL));
    all.addAll(DatabaseLogin.SETTINGS);
    all.addAll(
        List.of(
            API_KEY,
            AWS_REGION,
            TLS,
            PREFIX,
            TABLE,
            INDEXES,
            MONSTACHE,
            NATIVE,
            TableOptions.KEEP_ON_DROP,
            MisfitPolicy.SETTING));
    return all;
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    List<SearchUrl> urls = settings.get(URL);
    Tls tls = settings.find(TLS).orElse(Tls.USUAL);
    urls.forEach(it -> check(it, tls, settings));
    boolean isMonstache = settings.get(MONSTACHE);
    TableName usual =
        isMonstache ? new TableName("{database}.{collection}") : TableName.OF_COLLECTION;
    return new SearchTarget(
        new Cluster(
            urls.stream().map(SearchUrl::node).toList(),
            login(settings, urls),
            tls.authority(),
            tls.serverName()),
        new IndexNames(settings.get(PREFIX), settings.find(INDEXES).orElse(Map.of())),
        isMonstache ? DocumentIds.MONSTACHE : DocumentIds.MILLRACE,
        new TableOptions(
            JsonMode.PLAIN,
            settings.find(TABLE).orElse(usual),
            settings.get(TableOptions.KEEP_ON_DROP),
            false,
            settings.get(MisfitPolicy.SETTING)),
        settings.find(NATIVE));
  }

  private static void check(SearchUrl url, Tls tls, Settings settings) {
    if (url.node().getHost().contains(".aoss.")) {
      settings.fault(
          URL,
          "a collection of Amazon OpenSearch Serverless",
          "a domain of Amazon OpenSearch Service, because the serverless form has no refresh and no scroll");
    }
    if (!tls.equals(Tls.USUAL) && url.node().getScheme().equals("http")) {
      settings.fault(
          URL,
          "an address without TLS, and "
              + (tls.authority().isPresent() ? "tls.ca" : "tls.server_name"),
          "an address that begins with opensearch+https://");
    }
    for (String option : url.parts().options()) {
      settings.ignored(
          URL.key(),
          url.parts()
              .ignoredOption(
                  option,
                  "this address has no options",
                  "Remove it; for TLS, write opensearch+https://"));
    }
  }

  private static Login login(Settings settings, List<SearchUrl> urls) {
    Optional<DatabaseLogin> ofUrl = urls.stream().flatMap(it -> it.login().stream()).findFirst();
    Optional<DatabaseLogin> account =
        DatabaseLogin.in(settings, ofUrl.map(DatabaseLogin::user)).or(() -> ofUrl);
    urls.forEach(url ->
        account
            .flatMap(url.parts()::loginReplacedBy)
            .ifPresent(it -> settings.ignored(URL.key(), it)));
    List<Login> logins = new ArrayList<>();
    account.map(Login.Basic::new).ifPresent(logins::add);
    settings.find(API_KEY).map(Login.ApiKey::new).ifPresent(logins::add);
    settings.find(AWS_REGION).map(Login.Aws::new).ifPresent(logins::add);
    if (logins.size() > 1) {
      settings.fault(
          settings.has(API_KEY) ? API_KEY : AWS_REGION,
          "several logins",
          "only one of a user, api_key and aws_region");
    }
    return logins.isEmpty() ? new Login.None() : logins.getFirst();
  }

  private static Map<String, String> indexes(Settings section) {
    Map<String, String> chosen = new HashMap<>();
    for (String key : section.keys()) {
      if (NamePattern.isPattern(key)) {
        section.value(key, Optional::of, "an index name");
        section.fault(
            key,
            "a pattern, which Millrace cannot follow here",
            "the name of one index; to rename all indexes, set `prefix` or `table`");
        continue;
      }
      section
          .value(
              key,
              text ->
                  Optional.of(text)
                      .filter(it -> IndexNames.valid(it).equals(it) && !chosen.containsValue(it)),
              "an index name in small letters, which no other collection has")
          .ifPresent(it -> {
            Placeholders.refuse(section, key, key + " " + it, Placeholders.USE_TABLE);
            chosen.put(IndexNames.valid(key), it);
          });
    }
    return Map.copyOf(chosen);
  }
}
