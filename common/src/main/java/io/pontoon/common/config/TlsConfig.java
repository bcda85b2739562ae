package io.pontoon.common.config;

import static io.pontoon.common.config.ValueKind.choice;
import static io.pontoon.common.config.ValueKind.duration;
import static io.pontoon.common.config.ValueKind.host;
import static io.pontoon.common.config.ValueKind.optionalPath;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The settings of TLS and the peer secret, which nodes and routers have alike. TLS is on for
 * clients, or for peers, when a certificate is named for them. Durations are milliseconds.
 * Immutable.
 */
public final class TlsConfig {
  /** Whether connections without TLS are still taken. */
  public enum Mode {
    REQUIRED,
    OPTIONAL
  }

  /** Whether a client must show a certificate; the values of Redis's {@code tls-auth-clients}. */
  public enum ClientAuth {
    NO,
    OPTIONAL,
    YES
  }

  /** Which field of a client's certificate names its user. */
  public enum UserField {
    OFF,
    CN
  }

  /** Whose code speaks TLS. */
  public enum Engine {
    AUTO,
    JDK
  }

  public static final Setting<Path> CLIENTS_CERT =
      Setting.of(
          "tls.clients.cert-file",
          optionalPath(),
          "",
          "the server certificate for clients and its chain, as PEM; none: no TLS for clients");
  public static final Setting<Path> CLIENTS_KEY =
      Setting.of("tls.clients.key-file", optionalPath(), "", "its private key, as PEM");
  public static final Setting<Path> CLIENTS_CA =
      Setting.of(
          "tls.clients.ca-file",
          optionalPath(),
          "",
          "the CA certificates for verifying clients, as PEM");
  public static final Setting<ClientAuth> CLIENTS_AUTH =
      Setting.of(
          "tls.clients.auth",
          choice(ClientAuth.class, Map.of("true", ClientAuth.YES, "false", ClientAuth.NO)),
          "no",
          "whether a client must present a certificate; optional: one that is presented must be"
              + " valid");
  public static final Setting<UserField> CLIENTS_USER =
      Setting.of(
          "tls.clients.user",
          choice(UserField.class, Map.of("no", UserField.OFF, "false", UserField.OFF)),
          "off",
          "cn: the common name of a client's certificate is its user name");
  public static final Setting<Mode> CLIENTS_MODE =
      Setting.of(
          "tls.clients.mode",
          choice(Mode.class, Map.of()),
          "required",
          "optional: the same port also accepts clients without TLS, for a migration");

  public static final Setting<Path> PEERS_CERT =
      Setting.of(
          "tls.peers.cert-file",
          optionalPath(),
          "",
          "the certificate for links between nodes and routers and its chain, as PEM; none: no TLS"
              + " between them");
  public static final Setting<Path> PEERS_KEY =
      Setting.of("tls.peers.key-file", optionalPath(), "", "its private key, as PEM");
  public static final Setting<Path> PEERS_CA =
      Setting.of(
          "tls.peers.ca-file",
          optionalPath(),
          "",
          "the CA certificates for verifying nodes and routers, as PEM");
  public static final Setting<String> PEERS_NAME =
      Setting.of(
          "tls.peers.name",
          host(),
          "pontoon-peer",
          "the DNS name that the certificates of nodes and routers must have");
  public static final Setting<Mode> PEERS_MODE =
      Setting.of(
          "tls.peers.mode",
          choice(Mode.class, Map.of()),
          "required",
          "optional: peers without TLS are still trusted, for migrating a running cluster");

  public static final Setting<Path> SECRET_FILE =
      Setting.of(
          "cluster.secret-file",
          optionalPath(),
          "",
          "a file with the secret that nodes and routers prove to each other; reloaded when it"
              + " changes");
  public static final Setting<Mode> SECRET_MODE =
      Setting.of(
          "cluster.secret-mode",
          choice(Mode.class, Map.of()),
          "required",
          "optional: peers without that secret are still trusted, for migrating a running cluster");
  public static final Setting<Integer> HANDSHAKE_TIMEOUT =
      Setting.of(
          "tls.handshake-timeout", duration("100ms", "5m"), "10s", "timeout of a TLS handshake");

  public static final Setting<Engine> ENGINE =
      Setting.of(
          "tls.engine",
          choice(Engine.class, Map.of()),
          "auto",
          "auto: BoringSSL on Linux, if this process's key is RSA, P-256 or P-384; jdk: slower, but"
              + " accepts EdDSA, P-521 and RSA-PSS keys of the other side");

  static final List<Setting<?>> ALL =
      List.of(
          CLIENTS_CERT,
          CLIENTS_KEY,
          CLIENTS_CA,
          CLIENTS_AUTH,
          CLIENTS_USER,
          CLIENTS_MODE,
          PEERS_CERT,
          PEERS_KEY,
          PEERS_CA,
          PEERS_NAME,
          PEERS_MODE,
          SECRET_FILE,
          SECRET_MODE,
          HANDSHAKE_TIMEOUT,
          ENGINE);

  private final Values values;

  TlsConfig(Values values) {
    this.values = values;
  }

  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** Whether every peer must show a certificate or prove the secret. */
  public boolean authenticatesPeers() {
    return (has(PEERS_CERT) && get(PEERS_MODE) == Mode.REQUIRED)
        || (has(SECRET_FILE) && get(SECRET_MODE) == Mode.REQUIRED);
  }

  /** Whether this setting names a file. */
  public boolean has(Setting<Path> file) {
    return !get(file).toString().isEmpty();
  }

  /**
   * Refuses half a configuration: who has written it believes in a protection that is not there.
   */
  void check() throws StartupException {
    allOrNone(List.of(CLIENTS_CERT, CLIENTS_KEY));
    allOrNone(List.of(PEERS_CERT, PEERS_KEY, PEERS_CA));
    boolean asks = get(CLIENTS_AUTH) != ClientAuth.NO;
    need(has(CLIENTS_CA), CLIENTS_CA, has(CLIENTS_CERT), CLIENTS_CERT.name());
    need(has(CLIENTS_CA), CLIENTS_CA, asks, CLIENTS_AUTH.name() + " yes or optional");
    need(asks, CLIENTS_AUTH, has(CLIENTS_CA), CLIENTS_CA.name());
    need(
        get(CLIENTS_USER) != UserField.OFF,
        CLIENTS_USER,
        asks,
        CLIENTS_AUTH.name() + " yes or optional");
    need(
        get(CLIENTS_AUTH) == ClientAuth.YES,
        CLIENTS_AUTH,
        get(CLIENTS_MODE) == Mode.REQUIRED,
        CLIENTS_MODE.name() + " required, or a client without TLS would need no certificate");
  }

  private void allOrNone(List<Setting<Path>> files) throws StartupException {
    for (Setting<Path> one : files) {
      for (Setting<Path> other : files) {
        need(has(one), one, has(other), other.name());
      }
    }
  }

  private static void need(boolean isSet, Setting<?> setting, boolean isThere, String what)
      throws StartupException {
    if (isSet && !isThere) {
      throw StartupException.configuration(setting.name() + ": it also needs " + what);
    }
  }
}
