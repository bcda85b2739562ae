package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.TlsConfig;
import io.pontoon.ops.local.SecretFile;
import io.pontoon.ops.local.TestAuthority;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon certs}: all that a trial of TLS needs. */
@Command(
    name = "certs",
    description = {
      "Create a test CA, certificates for servers, peers and a client, and a peer secret.",
      "If DIR already has a CA, it is kept and the other certificates are renewed."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
final class CertsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "Where the files are written.")
  private Path dir;

  @Option(
      names = "--host",
      paramLabel = "NAME",
      description = "A host name or address that clients connect to, in addition to loopback.")
  private List<String> hosts = new ArrayList<>();

  @Option(
      names = "--user",
      paramLabel = "NAME",
      defaultValue = "default",
      description = "The common name of the client's certificate (default: ${DEFAULT-VALUE}).")
  private String user;

  @Option(
      names = "--days",
      paramLabel = "N",
      defaultValue = "" + TestAuthority.DAYS,
      description = "How long they are valid (default: ${DEFAULT-VALUE}).")
  private int days;

  @Override
  public Integer call() throws StartupException {
    CountRange.check("--days", days, 1, 3_650);
    TestAuthority authority = TestAuthority.in(dir);
    SecretFile.in(dir);
    hosts.addAll(TestAuthority.LOOPBACK);
    authority.server(hosts, days);
    authority.peer(TlsConfig.PEERS_NAME.defaultText(), days);
    authority.client(user, days);
    PrintWriter out = spec.commandLine().getOut();
    out.println("# For nodes and routers:");
    new TreeMap<>(authority.settings()).forEach((name, file) -> out.println(name + ": " + file));
    out.println("# For clients: redis-cli --tls --cacert " + authority.certificate("ca"));
    out.println("# For client authentication: client.crt and client.key. Keep ca.key secret.");
    return 0;
  }
}
