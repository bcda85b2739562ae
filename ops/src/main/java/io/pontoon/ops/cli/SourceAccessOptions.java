package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.process.ProcessText;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options by which a tool gets into the server that {@code --from} names. */
@NullMarked
final class SourceAccessOptions {
  private static final String PASSWORD = "REDISCLI_AUTH";

  @Option(
      names = "--from-user",
      paramLabel = "NAME",
      description = "Username for the source (default: its default user).")
  private @Nullable String fromUser;

  @Option(names = "--from-tls", description = "Use TLS for the source.")
  private boolean fromTls;

  @Option(
      names = "--from-cacert",
      paramLabel = "FILE",
      description = "CA certificates that verify the source.")
  private @Nullable Path fromAuthorities;

  @Option(
      names = "--from-cert",
      paramLabel = "FILE",
      description = "Client certificate for the source.")
  private @Nullable Path fromCertificate;

  @Option(names = "--from-key", paramLabel = "FILE", description = "Private key of --from-cert.")
  private @Nullable Path fromKey;

  @Option(
      names = "--from-sni",
      paramLabel = "NAME",
      description = "Name to expect in the source's certificate.")
  private @Nullable String fromName;

  Endpoint endpoint(String from) throws StartupException {
    ServerUrl url = AccessOptions.urlOfAllDatabases("--from", from);
    TlsClient tls =
        AccessOptions.tls(
            "--from-", fromTls || url.tls(), fromAuthorities, fromCertificate, fromKey, fromName);
    String password =
        url.password() != null ? url.password() : ProcessText.environment().get(PASSWORD);
    return new Endpoint(
        url.place(), new Access(tls, fromUser != null ? fromUser : url.user(), password));
  }
}
