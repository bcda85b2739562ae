package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.client.RouterClient;
import io.pontoon.ops.client.ServerUrl;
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
      "Finish an upgrade: enable the new version's features once all nodes and routers run it.",
      "Until then you can roll back to the previous version."
    },
    mixinStandardHelpOptions = true)
final class UpgradeCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Option(
      names = "--server",
      paramLabel = "SERVER",
      scope = ScopeType.INHERIT,
      description = AccessOptions.SERVER + " Default: " + ServerUrl.DEFAULT + ".")
  private String server;

  @Option(
      names = "--host",
      scope = ScopeType.INHERIT,
      description = "With --port, the same as --server.")
  private String host;

  @Option(names = "--port", scope = ScopeType.INHERIT, description = "The router's port.")
  private String port;

  @Mixin private AccessOptions access;

  @Override
  public void run() {
    spec.commandLine().usage(spec.commandLine().getOut());
  }

  @Command(
      description =
          "Show the cluster version, and the members that are not ready for the next one.",
      mixinStandardHelpOptions = true)
  int status() throws StartupException {
    return ask("STATUS");
  }

  @Command(
      description = "Raise the cluster version. After that there is no rollback.",
      mixinStandardHelpOptions = true)
  int finish() throws StartupException {
    return ask("FINISH");
  }

  private int ask(String what) throws StartupException {
    RouterClient.Told told =
        access
            .routerClient("--server", AccessOptions.serverText(server, host, port))
            .ask("UPGRADE", what);
    if (!told.done()) {
      throw new StartupException(told.first());
    }
    told.lines().forEach(spec.commandLine().getOut()::println);
    return 0;
  }
}
