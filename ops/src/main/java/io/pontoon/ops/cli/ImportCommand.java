package io.pontoon.ops.cli;

import io.pontoon.common.config.StartupException;
import io.pontoon.common.tls.TlsClient;
import io.pontoon.ops.client.Access;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.client.ServerUrl;
import io.pontoon.ops.process.ProcessText;
import io.pontoon.ops.process.Shutdown;
import io.pontoon.ops.transfer.Comparison;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.FileImport;
import io.pontoon.ops.transfer.LiveImport;
import io.pontoon.ops.transfer.TransferReport;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code pontoon import}: what a Redis holds comes into a cluster. */
@Command(
    name = "import",
    description = {
      "Take the keys of a Redis: out of a dump file (dump.rdb), or from a running server, whose"
          + " writes follow until Ctrl-C.",
      "Passwords: REDISCLI_AUTH for the source, PONTOON_PASSWORD for the cluster."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
final class ImportCommand implements Callable<Integer> {
  private static final String FROM_PASSWORD = "REDISCLI_AUTH";
  private static final int PROGRESS_MILLIS = 1_000;

  @Spec private CommandSpec spec;

  @Parameters(arity = "0..1", paramLabel = "FILE", description = "The dump file.")
  private Path file;

  @Option(
      names = "--from",
      paramLabel = "SERVER",
      description =
          "A running Redis, named as for --server. It takes this for one of its replicas.")
  private String from;

  @Option(
      names = "--from-user",
      paramLabel = "NAME",
      description = "Who asks the source (default: its default user).")
  private String fromUser;

  @Option(names = "--from-tls", description = "As --tls, for the source.")
  private boolean fromTls;

  @Option(
      names = "--from-cacert",
      paramLabel = "FILE",
      description = "As --cacert, for the source.")
  private Path fromAuthorities;

  @Option(names = "--from-cert", paramLabel = "FILE", description = "As --cert, for the source.")
  private Path fromCertificate;

  @Option(names = "--from-key", paramLabel = "FILE", description = "As --key, for the source.")
  private Path fromKey;

  @Option(names = "--from-sni", paramLabel = "NAME", description = "As --sni, for the source.")
  private String fromName;

  @Option(
      names = {"--server", "--to"},
      paramLabel = "SERVER",
      defaultValue = ServerUrl.DEFAULT,
      description = AccessOptions.SERVER + " Default: ${DEFAULT-VALUE}.")
  private String to;

  @Option(names = "--replace", description = "Overwrite keys that are there already.")
  private boolean replaces;

  @Option(
      names = "--until-caught-up",
      description = "With --from: end when every write so far is there, and do not follow.")
  private boolean untilCaughtUp;

  @Option(
      names = "--compare",
      description = "When all is there, look at every key again, here and there.")
  private boolean compares;

  @Option(
      names = "--connections",
      paramLabel = "N",
      defaultValue = "4",
      description = "Connections over which keys are spread (default: ${DEFAULT-VALUE}).")
  private int connections;

  @Mixin private AccessOptions access;

  @Override
  public Integer call() throws StartupException {
    if ((file == null) == (from == null)) {
      throw new StartupException("import: name a FILE or a running server by --from, one of them");
    }
    CountRange.check("--connections", connections, 1, 64);
    Destination target = new Destination(access.endpoint("--server", to), connections);
    TransferReport report = new TransferReport();
    if (file != null) {
      readFile(target, report);
      report.print(out());
    } else {
      follow(target, report);
    }
    return report.isWhole() ? 0 : 1;
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private Endpoint source() throws StartupException {
    ServerUrl url = AccessOptions.urlOfAllDatabases("--from", from);
    TlsClient tls =
        AccessOptions.tls(
            "--from-", fromTls || url.tls(), fromAuthorities, fromCertificate, fromKey, fromName);
    String password =
        url.password() != null ? url.password() : ProcessText.environment().get(FROM_PASSWORD);
    return new Endpoint(
        url.place(), new Access(tls, fromUser != null ? fromUser : url.user(), password));
  }

  private void readFile(Destination target, TransferReport report) throws StartupException {
    if (!Files.isReadable(file)) {
      throw new StartupException("import: cannot read " + file);
    }
    FileImport reading = new FileImport(file, report);
    CountDownLatch done = new CountDownLatch(1);
    Thread.ofVirtual().start(() -> Progress.showUntil(done, reading::progress, out()));
    try {
      reading.run(target, replaces);
      if (compares) {
        show("comparing all keys");
        new Comparison(report).withFile(file, target);
      }
    } catch (IllegalStateException | ServerException e) {
      report.print(out());
      throw new StartupException("import: " + e.getMessage(), e);
    } finally {
      done.countDown();
    }
  }

  private void show(String line) {
    out().println(line);
    out().flush();
  }

  private void follow(Destination target, TransferReport report) throws StartupException {
    LiveImport following = new LiveImport(source(), report);
    Shutdown shutdown = Shutdown.install(out());
    Thread.ofPlatform()
        .name("import")
        .daemon()
        .start(
            () -> {
              try {
                following.run(target, replaces);
              } catch (RuntimeException e) {
                shutdown.fail(new StartupException("import: " + e.getMessage(), e));
              }
            });
    Thread.ofPlatform()
        .name("progress")
        .daemon()
        .start(() -> watch(following, target, report, shutdown));
    shutdown.serveUntilAsked(
        () -> {
          try {
            following.end();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
          report.print(out());
        });
  }

  /** Says how far it is, and ends it when that is far enough. */
  private void watch(
      LiveImport following, Destination target, TransferReport report, Shutdown shutdown) {
    boolean wasCaughtUp = false;
    try {
      while (!shutdown.askedWithin(PROGRESS_MILLIS)) {
        long behind = following.behind();
        show(following.progress() + (behind < 0 ? "" : "; " + behind + " bytes behind"));
        if (behind == 0 && !wasCaughtUp) {
          wasCaughtUp = true;
          if (compares) {
            show("comparing all keys");
            new Comparison(report).withServer(source(), target);
          }
          if (untilCaughtUp) {
            shutdown.end();
            return;
          }
          show("Every write so far is there. Stop the writers, wait for 0 bytes, then Ctrl-C.");
        }
      }
    } catch (IllegalStateException | ServerException | StartupException e) {
      shutdown.fail(new StartupException("import: " + e.getMessage(), e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
