package io.pontoon.tests.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.Await;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.Processes;
import io.pontoon.tests.harness.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher builds in a checkout, while a cluster from the same checkout is running. */
@Tag("integration")
@Tag("long")
final class RebuildTest {
  private static final Duration BUILD_WITHIN = Duration.ofMinutes(15);
  private static final String COPY =
      "tar -C \"$0\" --exclude=target --exclude=node_modules -cf - .mvn charts common node router"
          + " ops tests pom.xml LICENSE NOTICE README.md ARCHITECTURE.md CHANGELOG.md"
          + " CONTRIBUTING.md SECURITY.md | tar -C \"$1\" -xf -";

  @TempDir private Path checkout;

  @Test
  void simulateBuildsOnlyWhatIsMissingAndDevSurvivesARebuild() throws Exception {
    String home = Places.launcher().getParent().getParent().toString();
    run("bash", "-c", COPY, home, checkout.toString());
    run(launcher(), "version");
    FileTime built = Files.getLastModifiedTime(checkout.resolve("ops/target/pontoon.jar"));
    int port = Places.freePort();
    ProcessBuilder dev =
        new ProcessBuilder(
                launcher(), "dev", "--port=" + port, "--data=" + checkout.resolve("data"))
            .redirectErrorStream(true)
            .redirectOutput(checkout.resolve("dev.log").toFile());
    dev.environment().putAll(Map.of("PONTOON_NO_BUILD", "1", "PONTOON_JAVA_OPTS", "-Xshare:off"));
    Process cluster = dev.start();
    try {
      Await.until("dev is ready", Await.PATIENCE, () -> RedisServer.answersPing(port));

      run(launcher(), "simulate", "--help");
      assertEquals(1, compilations(), "only the simulator is compiled");
      assertEquals(built, Files.getLastModifiedTime(checkout.resolve("ops/target/pontoon.jar")));

      // Adding a class at the front of each jar shifts the offsets of all other classes.
      addClass("common");
      addClass("node");
      run(launcher(), "simulate", "--help");
      assertNotEquals(built, Files.getLastModifiedTime(checkout.resolve("ops/target/pontoon.jar")));
      useClassesThatAreNotLoadedYet(port);
    } finally {
      cluster.destroyForcibly().waitFor();
    }
  }

  private static void useClassesThatAreNotLoadedYet(int port) {
    try (RespConnection client = RespConnection.open(port)) {
      assertEquals("OK", client.call("JSON.SET", "doc", "$", "{\"a\":[1,2]}").text());
      assertEquals("[2]", client.call("JSON.GET", "doc", "$.a[?(@>1)]").text());
      assertEquals("[1]", client.call("EVAL", "return cjson.encode({1})", "0").text());
      assertEquals(1, client.call("GEOADD", "places", "13", "52", "here").number());
    }
  }

  private void addClass(String module) throws IOException {
    Files.writeString(
        checkout.resolve("%s/src/main/java/io/pontoon/%s/Added.java".formatted(module, module)),
        "package io.pontoon.%s; final class Added {}".formatted(module));
  }

  private long compilations() {
    return Processes.read(checkout.resolve("ops/target/build.log"))
        .lines()
        .filter(line -> line.startsWith("[INFO] Compiling "))
        .count();
  }

  private String launcher() {
    return checkout.resolve("ops/pontoon").toString();
  }

  private static void run(String... command) {
    Map<String, String> environment = Map.of("PONTOON_NO_BUILD", "", "PONTOON_JAVA_OPTS", "");
    Processes.Ended ended = Processes.run(BUILD_WITHIN, environment, new byte[0], List.of(command));
    assertEquals(0, ended.exit(), ended.text());
  }
}
