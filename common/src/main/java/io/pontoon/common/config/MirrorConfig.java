package io.pontoon.common.config;

import io.pontoon.common.config.choice.Switch;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The settings of {@code pontoon mirror}, besides those of its archive. Immutable. */
@NullMarked
public final class MirrorConfig {
  public static final Setting<String> BIND =
      Setting.of(
          "mirror.bind",
          ValueKind.host(),
          "127.0.0.1",
          "the address to listen on for followers; any but loopback needs a password");
  public static final Setting<Integer> PORT =
      Setting.of(
          "mirror.port",
          ValueKind.integer(0, 65_535),
          "6390",
          "the port for followers; 0 picks a free one");
  public static final Setting<Path> DATA_DIR =
      Setting.of(
          "data-dir",
          ValueKind.path(),
          "./mirror-data",
          "directory for the backlog, dumps and downloads, and for the record of the followed"
              + " timeline");
  public static final Setting<Long> BACKLOG_MAX =
      Setting.of(
          "mirror.backlog-max",
          ValueKind.size("1mb", "16tb"),
          "8gb",
          "size of the changes that are kept for slow or absent followers; at most half of the"
              + " disk's available space is used");
  public static final Setting<Long> MEMORY_MAX =
      Setting.of(
          "memory.max",
          NodeConfig.MEMORY_MAX.kind(),
          "0",
          "data size above which the mirror stops; 0: derived from the machine's or container's"
              + " memory");
  public static final Setting<Long> TIERING_DATA_MAX =
      Setting.of(
          NodeConfig.TIERING_DATA_MAX.name(),
          NodeConfig.TIERING_DATA_MAX.kind(),
          "0",
          "data size above which the mirror stops, if idle values move to files in data-dir to"
              + " stay within memory.max; 0: all data stays in memory");
  public static final Setting<String> REQUIREPASS =
      Setting.of(
          AuthConfig.REQUIREPASS.name(),
          ValueKind.text(),
          "",
          "the password for followers; as a flag it is visible in the process list");
  public static final Setting<Path> PASSWORD_FILE =
      Setting.of(
          "password-file",
          ValueKind.optionalPath(),
          "",
          "a file whose first line is that password; it overrides requirepass");
  public static final Setting<String> CLUSTER_NAME =
      Setting.of(
          "cluster.name",
          RouterConfig.CLUSTER_NAME.kind(),
          "pontoon",
          "the label 'cluster' of the mirror's metrics");
  public static final Setting<Switch> METRICS_AUTH =
      Setting.of(
          "metrics.auth",
          AuthConfig.METRICS_AUTH.kind(),
          "on",
          "whether /metrics requires the password, if there is one");
  public static final Setting<String> METRICS_BIND = RouterConfig.METRICS_BIND;
  public static final Setting<Integer> METRICS_PORT = RouterConfig.METRICS_PORT;

  private static final List<Setting<?>> TLS =
      List.of(
          TlsConfig.CLIENTS_CERT,
          TlsConfig.CLIENTS_KEY,
          TlsConfig.CLIENTS_CA,
          TlsConfig.CLIENTS_AUTH,
          TlsConfig.CLIENTS_MODE,
          TlsConfig.HANDSHAKE_TIMEOUT,
          TlsConfig.ENGINE);

  public static final Schema SCHEMA =
      new Schema(
              List.of(
                  BIND,
                  PORT,
                  DATA_DIR,
                  BACKLOG_MAX,
                  MEMORY_MAX,
                  TIERING_DATA_MAX,
                  REQUIREPASS,
                  PASSWORD_FILE,
                  METRICS_BIND,
                  METRICS_PORT,
                  METRICS_AUTH,
                  CLUSTER_NAME,
                  LogConfig.LEVEL,
                  LogConfig.FILE))
          .and(TLS)
          .with(
              List.of(
                  Alias.renamed("bind", BIND.name()).withoutVariable(),
                  Alias.renamed("port", PORT.name()).withoutVariable(),
                  Alias.renamed("repl-backlog-size", BACKLOG_MAX.name()).withoutVariable(),
                  Alias.renamed("maxmemory", MEMORY_MAX.name()),
                  Alias.renamed("tls-cert-file", TlsConfig.CLIENTS_CERT.name()),
                  Alias.renamed("tls-key-file", TlsConfig.CLIENTS_KEY.name()),
                  Alias.renamed("tls-ca-cert-file", TlsConfig.CLIENTS_CA.name()),
                  Alias.renamed("tls-auth-clients", TlsConfig.CLIENTS_AUTH.name())));

  private final Values values;

  private MirrorConfig(Values values) {
    this.values = values;
  }

  /**
   * Reads the environment, then flags; the later wins.
   *
   * @param flags name to text, without the dashes
   */
  public static MirrorConfig read(Map<String, String> environment, Map<String, String> flags)
      throws StartupException {
    MirrorConfig config = new MirrorConfig(ConfigReader.read(SCHEMA, null, environment, flags));
    config.tls().check();
    return config;
  }

  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** The TLS of followers. A mirror has no peers. */
  public TlsConfig tls() {
    Values all = Values.defaults(new Schema(TlsConfig.ALL));
    for (Setting<?> setting : TLS) {
      all = all.with(setting, values.get(setting));
    }
    return new TlsConfig(all);
  }
}
