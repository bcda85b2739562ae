package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.promote.Promotion;
import java.io.PrintWriter;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code pontoon promote}: makes a standby, a Redis or a Valkey independent of its mirror. */
@NullMarked
@Command(
    name = "promote",
    description = {
      "Promote a follower of a mirror once it has the last cut: a standby cluster, or a Redis or"
          + " Valkey, which is compared first.",
      "Passwords: REDISCLI_AUTH for the mirror, PONTOON_PASSWORD for the follower."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:the follower is promoted",
      "1:it has failed; the last line says why",
      "2:invalid arguments",
      "3:it is promoted, but has refused the definitions that are listed"
    })
@SuppressWarnings("NullAway.Init") // picocli sets the fields.
final class PromoteCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--server",
      paramLabel = "SERVER",
      required = true,
      description = "The follower: HOST:PORT, or a redis:// or rediss:// URL.")
  private String server;

  @Option(
      names = "--from",
      paramLabel = "SERVER",
      description = "Its mirror. Without one, a standby is promoted with the cut that it has.")
  private @Nullable String from;

  @Option(
      names = "--cluster",
      paramLabel = "SERVER",
      description =
          "For a planned switch: the mirror's cluster, whose writes so far must all arrive. It gets"
              + " the follower's login, unless its URL has one.")
  private @Nullable String cluster;

  @Option(names = "--force", description = "Promote a standby even if it holds no whole cut.")
  private boolean isForced;

  @Option(names = "--skip-compare", description = "Do not compare a Redis or Valkey.")
  private boolean skipsCompare;

  @Option(
      names = "--wait-seconds",
      paramLabel = "N",
      defaultValue = "60",
      description = "How long each step may wait (default: ${DEFAULT-VALUE}).")
  private int waitSeconds;

  @Mixin private SourceAccessOptions fromAccess;
  @Mixin private AccessOptions access;

  @Override
  public Integer call() throws StartupException {
    CountRange.check("--wait-seconds", waitSeconds, 1, 86_400);
    if (cluster != null && (from == null || isForced)) {
      throw new ParameterException(
          spec.commandLine(), "--cluster needs --from, and excludes --force");
    }
    Promotion.Request request =
        new Promotion.Request(
            access.endpoint("--server", server),
            from == null ? null : fromAccess.endpoint(from),
            cluster == null ? null : cluster(cluster),
            isForced,
            !skipsCompare,
            waitSeconds * 1_000L);
    PrintWriter out = spec.commandLine().getOut();
    TransferReport report = new TransferReport();
    try {
      new Promotion(
              request,
              report,
              line -> {
                out.println(line);
                out.flush();
              })
          .run();
      return report.isWhole() ? 0 : 3;
    } catch (IllegalStateException | ServerException | RdbException failed) {
      throw new StartupException("promote: " + failed.getMessage(), failed);
    } finally {
      if (!report.isWhole()) {
        report.print(out);
      }
    }
  }

  private Endpoint cluster(String text) throws StartupException {
    ServerUrl url = AccessOptions.urlOfAllDatabases("--cluster", text);
    Endpoint shared = access.endpoint(url);
    return url.password() == null
        ? shared
        : new Endpoint(url.place(), new Access(shared.access().tls(), url.user(), url.password()));
  }
}
