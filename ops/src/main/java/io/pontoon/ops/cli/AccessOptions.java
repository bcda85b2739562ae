package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.env.ErrorText;
import io.pontoon.common.tls.Identity;
import io.pontoon.common.tls.PemFile;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.process.ProcessText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/**
 * The options by which every tool gets into a cluster, named as redis-cli names them. None takes a
 * password: everybody on a machine can read its processes' arguments.
 */
final class AccessOptions {
  private static final String PASSWORD = Access.PASSWORD_VARIABLE;
  private static final String USER = Access.USER_VARIABLE;

  @Option(
      names = "--user",
      paramLabel = "NAME",
      scope = ScopeType.INHERIT,
      description = "Who logs in at the cluster (default: " + USER + ", or the default user).")
  private String user;

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "Its first line is the password (default: " + PASSWORD + " is).")
  private Path passwordFile;

  @Option(
      names = "--tls",
      scope = ScopeType.INHERIT,
      description = "Connect with TLS; each of the next four says so too.")
  private boolean tls;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "The authorities to trust, as PEM (default: those that Java knows).")
  private Path authorities;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description = "The certificate to show, as PEM.")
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

  Access access() throws StartupException {
    Access inherited = Access.fromEnvironment(ProcessText.environment(), null);
    String password = passwordFile == null ? inherited.password() : firstLine(passwordFile);
    String name = user == null ? inherited.user() : user;
    if (name != null && password == null) {
      throw StartupException.configuration(
          "--user: give the password in " + PASSWORD + " or by --password-file");
    }
    return new Access(tls("--", tls, authorities, certificate, key, serverName), name, password);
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

  private static String firstLine(Path file) throws StartupException {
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
