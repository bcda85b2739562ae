package io.pontoon.tests.verify;

import io.pontoon.common.config.StartupException;
import io.pontoon.ops.cli.Verb;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code pontoon demo}: runs the {@link Demo} in a temporary directory, and cleans up after it. */
@NullMarked
@Command(
    name = "demo",
    description = {
      "Watch a cluster survive failures and grow, in about a minute.",
      "It uses free ports and a temporary directory, and exits with 1 unless every acknowledged"
          + " write took effect exactly once."
    },
    mixinStandardHelpOptions = true)
public final class DemoCommand implements Callable<Integer>, Verb {
  /**
   * After Ctrl-C, the demo gets this many seconds to finish starting a process. Only then does that
   * process have a pid file, which is needed to stop it.
   */
  private static final int STOP_SECONDS = 2;

  @Spec
  @SuppressWarnings("NullAway.Init") // picocli sets it.
  private CommandSpec spec;

  @Override
  public Integer call() throws StartupException {
    try {
      Path dir = Files.createTempDirectory("pontoon-demo-");
      return run(dir, new Watchdog(dir, false, null));
    } catch (IOException | UncheckedIOException e) {
      throw new StartupException(
          "the demo cannot use the temporary directory: " + e.getMessage(), e);
    }
  }

  private int run(Path dir, Watchdog watchdog) throws IOException {
    PrintWriter out = spec.commandLine().getOut();
    CountDownLatch ended = new CountDownLatch(1);
    Runtime.getRuntime().addShutdownHook(new Thread(() -> interrupt(watchdog, ended, out)));
    try (watchdog) {
      boolean passed = passes(new Demo(dir, watchdog, out), watchdog);
      if (!passed && !watchdog.isCancelled()) {
        watchdog.keep();
        out.println("The logs and the history of all commands are kept in " + dir);
        out.flush();
      }
      return passed ? 0 : 1;
    } finally {
      ended.countDown();
    }
  }

  private boolean passes(Demo demo, Watchdog watchdog) throws IOException {
    try {
      return demo.run();
    } catch (StartupException e) {
      if (!watchdog.isCancelled()) {
        spec.commandLine().getErr().println("pontoon: the demo failed: " + e.getMessage());
      }
      return false;
    }
  }

  /**
   * Cleans up after Ctrl-C. The watchdog would also do that, but only after the shell has shown its
   * prompt.
   */
  private static void interrupt(Watchdog watchdog, CountDownLatch ended, PrintWriter out) {
    if (ended.getCount() == 0) {
      return;
    }
    watchdog.cancel();
    try (watchdog) {
      var _ = ended.await(STOP_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException | IOException e) {
      out.println("pontoon: the cleanup was interrupted: " + e.getMessage());
      out.flush();
      return;
    }
    out.println("\nInterrupted. The processes are stopped, and their files are deleted.");
    out.flush();
  }
}
