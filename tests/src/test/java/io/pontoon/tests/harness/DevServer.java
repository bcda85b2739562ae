package io.pontoon.tests.harness;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * {@code pontoon dev}: a router and one node with six groups in one process, which does not wait
 * for its disk. For very many commands in little time.
 */
public final class DevServer implements Target {
  private final Launcher launcher = new Launcher("dev");
  private final int port = Places.freePort();
  private final Path log = launcher.dir().resolve("log");
  private final Process process =
      launcher.start(
          log,
          "dev",
          "--port=" + port,
          "--client-port=0",
          "--data=" + launcher.dir().resolve("data"),
          "--nodes=1",
          "--shards=6",
          "--set=wal.fsync=os",
          "--set=router.deadline=60s");

  /** Started, and every group answers. */
  public DevServer() {
    Await.until(() -> "it answers\n" + logs(), Await.PATIENCE, this::answers);
  }

  private boolean answers() {
    try (RespConnection connection = connect()) {
      return !connection.call("DBSIZE").isError();
    } catch (UncheckedIOException notYet) {
      assertTrue(process.isAlive(), this::logs);
      return false;
    }
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public long pid() {
    return process.pid();
  }

  @Override
  public String logs() {
    return Processes.read(log);
  }

  @Override
  public void close() {
    launcher.close();
  }
}
