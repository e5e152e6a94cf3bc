package dev.millrace.targets.nats;

import dev.millrace.deadletters.MisfitPolicy;
import dev.millrace.settings.AddressParts;
import dev.millrace.settings.Addresses;
import dev.millrace.settings.IgnoredSetting;
import dev.millrace.settings.Placeholders;
import dev.millrace.settings.Secret;
import dev.millrace.settings.Setting;
import dev.millrace.settings.Settings;
import dev.millrace.settings.Values;
import dev.millrace.table.TableOptions;
import dev.millrace.targets.Target;
import dev.millrace.targets.TargetAddress;
import dev.millrace.targets.TargetContext;
import dev.millrace.targets.TargetType;
import dev.millrace.targets.nats.message.MessageKinds;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Function;

/** Registers the {@code nats} target and reads its settings. */
public final class NatsType implements TargetType {
  static final String NAME = "nats";
  static final String DEFAULT_SERVER = "nats://127.0.0.1:4222";
  static final String SERVER = "nats://host:4222 or tls://host:4222";
  private static final String STREAM_NAME =
      "a JetStream stream name without spaces, dots, slashes, * and >";
  static final Function<String, Optional<Integer>> REPLICA_COUNTS = Values.between(1, 5);
  static final String REPLICA_COUNT = "the number of replicas, 1 to 5";
  static final String DOMAIN_NAME = "a JetStream domain without spaces, dots, slashes, * and >";
  static final String FILE = "the path of a readable file";
  private static final Set<String> SCHEMES = Set.of("nats", "tls", "opentls", "ws", "wss");

  private static final Setting<List<Secret>> URL =
      Setting.list(
              "url",
              "or `urls`: `nats://`, `tls://`, `ws://` or `wss://`, tried in turn.",
              true,
              NatsType::server,
              SERVER)
          .defaultsTo(DEFAULT_SERVER);
  private static final Setting<List<Secret>> URLS =
      Setting.list("urls", "see `url`.", true, NatsType::server, SERVER);
  static final Setting<String> STREAM =
      Setting.value(
              "stream",
              "also the first token of every subject; without spaces, dots, slashes, `*`, `>`.",
              Values::simpleName,
              STREAM_NAME)
          .defaultsTo("the pipeline's name");
  private static final Setting<String> DOMAIN =
      Setting.value(
          "domain",
          "the JetStream domain of the stream, if `url` names a [leaf node](#clusters-and-leaf-nodes).",
          Values::simpleName,
          DOMAIN_NAME);
  private static final Setting<Integer> REPLICAS =
      Setting.value(
              "replicas",
              "1 to 5, if Millrace creates the stream. [The default](#replicas) depends on the cluster.",
              REPLICA_COUNTS,
              REPLICA_COUNT)
          .defaultsTo("3 or 1");
  private static final Setting<String> USER =
      Setting.text(
              "user",
              "login with `password`. Instead: `token`, `credentials_file` or `nkey_file`.",
              "a user name")
          .defaultsTo("the URL's");
  private static final Setting<Secret> PASSWORD = secret("password", "see `user`.");
  private static final Setting<Secret> TOKEN = secret("token", "login with a token.");
  private static final Setting<Path> CREDENTIALS =
      file("credentials_file", "login with a `.creds` file.");
  private static final Setting<Path> NKEY =
      file("nkey_file", "login with a file that has an NKey seed, `SU…`.");
  private static final Setting<NatsTls> TLS =
      Setting.section(
          "tls",
          "`ca` (the JDK's authorities), `certificate` and `key` (none): PEM files, the key without a password. Any of them, a `tls://` URL, or a server that requires it enables TLS.",
          NatsType::tls);
  private static final Setting<Path> TLS_CA = file("ca", "");
  private static final Setting<Path> TLS_CERTIFICATE = file("certificate", "");
  private static final Setting<Path> TLS_KEY = file("key", "");

  /** The login methods. At most one may be set. */
  private static final List<Setting<?>> LOGINS = List.of(USER, TOKEN, CREDENTIALS, NKEY);

  private static Setting<Secret> secret(String key, String description) {
    return Setting.secret(
        key,
        description,
        text -> Optional.of(text).filter(it -> !it.isEmpty()).map(Secret::new),
        "a text that is not empty");
  }

  private static Setting<Path> file(String key, String description) {
    return Setting.value(key, description, NatsType::readableFile, FILE);
  }

  static Optional<Path> readableFile(String text) {
    return Values.path(text).filter(Files::isReadable);
  }

  @Override
  public String name() {
    return NAME;
  }

  @Override
  public List<String> otherNames() {
    return List.of("jetstream");
  }

  @Override
  public String title() {
    return "NATS JetStream";
  }

  @Override
  public Optional<TargetAddress> recognize(String address, String database) {
    if (SCHEMES.stream().noneMatch(scheme -> address.startsWith(scheme + "://"))) {
      return Optional.empty();
    }
    // Any login makes the URL secret, because a user name without a password is a token.
    Set<String> secret = address.contains("@") ? Set.of(URL.key()) : Set.of();
    return Optional.of(new TargetAddress(Map.of(URL.key(), address), secret, ""));
  }

  @Override
  public String exampleAddress() {
    return "nats://host:4222";
  }

  @Override
  public List<Setting<?>> settings() {
    return List.of(
        URL,
        URLS,
        STREAM,
        DOMAIN,
        REPLICAS,
        USER,
        PASSWORD,
        TOKEN,
        CREDENTIALS,
        NKEY,
        TLS,
        TableOptions.JSON,
        MisfitPolicy.SETTING);
  }

  @Override
  public Target configure(Settings settings, TargetContext pipeline) {
    Placeholders.refuse(
        settings,
        STREAM,
        "A pipeline has one stream, whose subjects name each change's collection");
    return new NatsTarget(
        servers(settings),
        settings.find(STREAM).orElse(pipeline.pipeline()),
        login(settings),
        settings.find(TLS),
        pipeline.severalDatabases(),
        settings.get(TableOptions.JSON),
        settings.find(REPLICAS).map(OptionalInt::of).orElseGet(OptionalInt::empty),
        settings.get(MisfitPolicy.SETTING),
        settings.find(DOMAIN).orElse(""),
        MessageKinds.ALL);
  }

  private static List<Secret> servers(Settings settings) {
    if (settings.has(URL) && settings.has(URLS)) {
      settings.fault(URLS, "both url and urls", "only one of them");
    }
    List<Secret> servers = new ArrayList<>();
    settings.find(URL).ifPresent(servers::addAll);
    settings.find(URLS).ifPresent(servers::addAll);
    String key = (settings.has(URL) ? URL : URLS).key();
    for (Secret server : servers) {
      ignoredParts(server).forEach(it -> settings.ignored(key, it));
      if (new AddressParts(server.reveal()).hasLogin()) {
        IgnoredSetting why =
            IgnoredSetting.because("the URL has a login too", "Remove one of the two logins");
        List.of(USER, TOKEN).forEach(it -> settings.ignored(it.key(), why));
      }
    }
    return servers.isEmpty() ? List.of(new Secret(DEFAULT_SERVER)) : servers;
  }

  private static NatsLogin login(Settings settings) {
    List<String> methods = LOGINS.stream().filter(settings::has).map(Setting::key).toList();
    if (methods.size() > 1) {
      settings.fault(
          methods.get(1),
          "several login methods: " + String.join(", ", methods),
          "only one of: user with password, token, credentials_file, nkey_file");
    }
    if (settings.has(USER) != settings.has(PASSWORD)) {
      settings.fault(settings.has(USER) ? PASSWORD : USER, "nothing", "both user and password");
    }
    Optional<String> user = settings.find(USER);
    Optional<Secret> password = settings.find(PASSWORD);
    Optional<Secret> token = settings.find(TOKEN);
    Optional<Path> credentials = settings.find(CREDENTIALS);
    Optional<Path> seed = settings.find(NKEY);
    if (user.isPresent() && password.isPresent()) {
      return new NatsLogin.UserPassword(user.get(), password.get());
    }
    return token
        .<NatsLogin>map(NatsLogin.Token::new)
        .or(() -> credentials.map(NatsLogin.Credentials::new))
        .or(() -> seed.map(NatsLogin.NKey::new))
        .orElse(new NatsLogin.None());
  }

  private static NatsTls tls(Settings tls) {
    if (tls.has(TLS_CERTIFICATE) != tls.has(TLS_KEY)) {
      tls.fault(
          tls.has(TLS_KEY) ? TLS_CERTIFICATE : TLS_KEY, "nothing", "both certificate and key");
    }
    NatsTls files = new NatsTls(tls.find(TLS_CA), tls.find(TLS_CERTIFICATE), tls.find(TLS_KEY));
    tls.warnOfUnknownKeys();
    return files;
  }

  /** Parses a server URL; returns empty if it is invalid. */
  static Optional<Secret> server(String text) {
    try {
      // A host name may have an underscore, but URI does not accept that.
      URI uri = new URI((text.contains("://") ? text : "nats://" + text).replace('_', 'x'));
      boolean isValid =
          uri.getHost() != null
              && SCHEMES.contains(uri.getScheme())
              && !Addresses.hasUnencodedPassword(text);
      return isValid ? Optional.of(new Secret(text)) : Optional.empty();
    } catch (URISyntaxException e) {
      return Optional.empty();
    }
  }

  /**
   * Lists the parts of a URL that have no effect. Only a WebSocket URL can use a path and options.
   */
  static List<IgnoredSetting> ignoredParts(Secret server) {
    AddressParts address = new AddressParts(server.reveal());
    String reason = "a NATS address has only a login, a host and a port";
    List<IgnoredSetting> ignored = new ArrayList<>();
    if (!server.reveal().matches("wss?://.*")) {
      if (!address.path().isEmpty()) {
        ignored.add(
            new IgnoredSetting(
                "the path", reason, "Name the stream in `sink.stream` or NATS_STREAM_NAME"));
      }
      address
          .options()
          .forEach(it ->
              ignored.add(address.ignoredOption(it, reason, "Remove it; for TLS, write tls://")));
    }
    if (server.reveal().contains("#")) {
      ignored.add(new IgnoredSetting("the text after #", reason, "Remove it"));
    }
    return ignored;
  }
}
