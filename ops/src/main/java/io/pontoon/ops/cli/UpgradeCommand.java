package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.client.RouterClient;
import java.net.InetSocketAddress;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The last step of an upgrade, asked of a router as anybody could through redis-cli. */
@Command(
    name = "upgrade",
    description = {
      "End an upgrade: when all nodes and routers run the new version, let them use what it"
          + " brought.",
      "Until then the version before can come back."
    },
    mixinStandardHelpOptions = true)
final class UpgradeCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Option(
      names = "--host",
      defaultValue = "127.0.0.1",
      scope = ScopeType.INHERIT,
      description = "Where a router is (default: ${DEFAULT-VALUE}).")
  private String host;

  @Option(
      names = "--port",
      defaultValue = "6379",
      scope = ScopeType.INHERIT,
      description = "Its port (default: ${DEFAULT-VALUE}).")
  private int port;

  @Mixin private AccessOptions access;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(
      description = "Show the cluster's version, and who is not ready for the next.",
      mixinStandardHelpOptions = true)
  int status() throws StartupException {
    return ask("STATUS");
  }

  @Command(
      description = "From now on there is no way back to the version before.",
      mixinStandardHelpOptions = true)
  int finish() throws StartupException {
    return ask("FINISH");
  }

  private int ask(String what) throws StartupException {
    RouterClient.Told told =
        new RouterClient(List.of(new InetSocketAddress(host, port)), access.access())
            .ask("UPGRADE", what);
    if (!told.done()) {
      throw new StartupException(told.first());
    }
    told.lines().forEach(spec.commandLine().getOut()::println);
    return 0;
  }
}
