package io.pontoon.tests.verify;

import io.pontoon.common.config.StartupException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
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
    // A mirror refuses to start without an archive.
    archiving.awaitPointAfter(0);
    int mirrorPort;
    int port;
    try (ServerSocket first = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerSocket second = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      mirrorPort = first.getLocalPort();
      port = second.getLocalPort();
    }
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
    Path mirrorHome = dir.resolve("standby-mirror");
    mirror =
        new Companion(
            mirrorHome,
            archiving.withKey(
                "mirror",
                archiving.url(),
                "--port=" + mirrorPort,
                "--data-dir=" + mirrorHome.resolve("data")));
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
      remark.accept("standby: promoted, and equal to the cluster");
    } catch (IOException failed) {
      objection.accept("standby: " + failed.getMessage());
    }
  }

  @Override
  public void close() {
    List.of(feed, mirror, cluster).forEach(Companion::close);
  }
}
