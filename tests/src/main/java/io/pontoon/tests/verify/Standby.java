package io.pontoon.tests.verify;

import io.pontoon.common.config.StartupException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * A standby cluster, which an import feeds from a mirror of the run's archive. At the end it is
 * promoted and compared with the cluster.
 */
@NullMarked
final class Standby implements AutoCloseable {
  private static final int START_SECONDS = 120;

  private final String router;
  private final String mirrorAddress;
  private final String address;
  private final Companion cluster;
  private final Companion mirror;
  private final Companion feed;

  Standby(Path dir, InetSocketAddress router, Archiving archiving)
      throws IOException, StartupException {
    this.router = router.getHostString() + ":" + router.getPort();
    List<Integer> ports = Companion.freePorts(2);
    int mirrorPort = ports.getFirst();
    int port = ports.getLast();
    mirrorAddress = "127.0.0.1:" + mirrorPort;
    address = "127.0.0.1:" + port;
    Path home = dir.resolve("standby");
    cluster =
        new Companion(
            home,
            Commands.pontoon(
                "dev",
                "--nodes=1",
                "--shards=2",
                "--port=" + port,
                "--client-port=0",
                "--set=metrics.port=0",
                "--data=" + home.resolve("data")));
    mirror = archiving.startMirror(dir.resolve("standby-mirror"), mirrorPort);
    cluster.awaitAnswers(port, START_SECONDS);
    Path feedHome = dir.resolve("standby-import");
    feed =
        new Companion(
            feedHome,
            Commands.pontoon(
                "import",
                "--from=" + mirrorAddress,
                "--server=" + address,
                "--flush",
                "--skip-compare",
                "--read-only",
                "--retry-seconds=" + START_SECONDS,
                // The watchdog recognizes a process by the directory in its command line.
                "--temp-dir=" + feedHome));
    // Each SWAPDB of the workload forces a new dump, and the import exits after several in a row.
    feed.restartAfter("giving up after");
  }

  /** Promotes the standby, and compares it with the cluster. The archiver must still run. */
  void judge(Consumer<String> remark, Consumer<String> objection) throws StartupException {
    try {
      for (Companion each : List.of(cluster, mirror, feed)) {
        each.requireRunning();
      }
      String server = "--server=" + address;
      Commands.run(
          Commands.pontoon("promote", "--from=" + mirrorAddress, server, "--cluster=" + router));
      Commands.run(Commands.pontoon("import", "--from=" + router, server, "--compare-only"));
      remark.accept(
          "standby: promoted, and equal to the cluster; restarts of its import: "
              + feed.restarts());
    } catch (IOException failed) {
      objection.accept("standby: " + failed.getMessage());
    }
  }

  @Override
  public void close() {
    List.of(feed, mirror, cluster).forEach(Companion::close);
  }
}
