package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.tls.Identity;
import io.pontoon.common.tls.PemFile;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.RouterClient;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.process.ProcessText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options by which every tool gets into a cluster, named as redis-cli names them. None takes a
 * password: everybody on a machine can read its processes' arguments.
 */
final class AccessOptions {
  /** The help of {@code --server}. */
  static final String SERVER = "A router: HOST:PORT, or a redis:// or rediss:// URL.";

  private static final String PASSWORD = Access.PASSWORD_VARIABLE;
  private static final String USER = Access.USER_VARIABLE;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      scope = ScopeType.INHERIT,
      description = "The user name for the cluster (default: " + USER + ", or the default user).")
  private String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "A file whose first line is the password (default: " + PASSWORD + ").")
  private Path passwordFile;

  @Option(
      names = "--tls",
      scope = ScopeType.INHERIT,
      description = "Use TLS. Implied by --cacert, --cert, --key and --sni.")
  private boolean tls;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "The CA certificates to trust, as PEM (default: Java's trust store).")
  private Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "The client certificate, as PEM.")
  private Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "Its private key, as PEM (default: in the certificate's file).")
  private Path key;

  @Option(
      names = "--sni",
      paramLabel = "NAME",
      scope = ScopeType.INHERIT,
      description = "The name that the server's certificate must have (default: its host).")
  private String serverName;

  /** Parses a server's name; {@code option} is named in the error. */
  static ServerUrl url(String option, String text) throws StartupException {
    try {
      return ServerUrl.parse(text);
    } catch (IllegalArgumentException unclear) {
      throw new StartupException(option + ": " + unclear.getMessage(), unclear);
    }
  }

  /** As {@link #url}, for a tool that has no use for a database number. */
  static ServerUrl urlOfAllDatabases(String option, String text) throws StartupException {
    ServerUrl url = url(option, text);
    if (url.database() != 0) {
      throw new StartupException(
          option + ": this command cannot select a database; remove /" + url.database());
    }
    return url;
  }

  /** The server that {@code --server}, or {@code --host} and {@code --port}, name. */
  static String serverText(String server, String host, String port) throws StartupException {
    if (server != null && (host != null || port != null)) {
      throw new StartupException("give --server, or --host and --port, but not both");
    }
    return server != null
        ? server
        : (host == null ? "127.0.0.1" : host.matches("[^\\[]*:.*:.*") ? "[" + host + "]" : host)
            + ":"
            + (port == null ? "6379" : port);
  }

  boolean hasServerName() {
    return serverName != null;
  }

  Endpoint endpoint(String option, String text) throws StartupException {
    return endpoint(urlOfAllDatabases(option, text));
  }

  /** Options win over the URL, and the URL over the environment. */
  Endpoint endpoint(ServerUrl url) throws StartupException {
    Access inherited = Access.fromEnvironment(ProcessText.environment(), null);
    String password = url.password() == null ? inherited.password() : url.password();
    password = passwordFile == null ? password : firstLine(passwordFile);
    String name = user != null ? user : url.user() != null ? url.user() : inherited.user();
    if (name != null && password == null) {
      throw StartupException.configuration(
          "--user: give the password in " + PASSWORD + " or by --password-file");
    }
    TlsClient client = tls("--", tls || url.tls(), authorities, certificate, key, serverName);
    return new Endpoint(url.place(), new Access(client, name, password));
  }

  RouterClient routerClient(String option, String text) throws StartupException {
    Endpoint router = endpoint(option, text);
    return new RouterClient(
        List.of(new InetSocketAddress(router.place().host(), router.place().port())),
        router.access());
  }

  /**
   * Null when none of these asks for TLS.
   *
   * @param prefix of the options' names, for errors
   */
  static TlsClient tls(
      String prefix, boolean asked, Path authorities, Path certificate, Path key, String serverName)
      throws StartupException {
    if (key != null && certificate == null) {
      throw StartupException.configuration(prefix + "key: it also needs " + prefix + "cert");
    }
    if (!asked && authorities == null && certificate == null && serverName == null) {
      return null;
    }
    Identity own =
        certificate == null
            ? null
            : new Identity(
                PemFile.read(prefix + "cert", certificate),
                PemFile.read(prefix + "key", key == null ? certificate : key));
    return TlsClient.of(
        authorities == null ? null : PemFile.read(prefix + "cacert", authorities).certificates(),
        own,
        serverName);
  }

  static String firstLine(Path file) throws StartupException {
    try (var lines = Files.newBufferedReader(file)) {
      String first = lines.readLine();
      if (first == null || first.isEmpty()) {
        throw StartupException.configuration("--password-file: " + file + " is empty");
      }
      return first;
    } catch (IOException e) {
      throw StartupException.configuration("--password-file: " + ErrorText.of(e), e);
    }
  }
}
