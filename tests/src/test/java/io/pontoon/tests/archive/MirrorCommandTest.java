package io.pontoon.tests.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.MirrorProcess;
import io.pontoon.tests.harness.Processes;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The start of {@code pontoon mirror}. {@code CommandTreeTest} has the errors in its flags. */
@Tag("integration")
class MirrorCommandTest {
  private static void assertRefused(int exit, String words, Processes.Ended ended) {
    assertEquals(exit, ended.exit(), ended.text());
    assertTrue(ended.err().contains("pontoon: ") && ended.err().contains(words), ended.text());
    assertFalse(ended.text().contains("\tat "), ended.text());
  }

  @Test
  void anAddressBeyondLoopbackNeedsAPassword() throws Exception {
    try (MirrorProcess mirror = new MirrorProcess()) {
      String empty = mirror.file("password", "\n");
      assertRefused(78, "give a password", mirror.run("--bind", "0.0.0.0"));
      assertRefused(78, "password", mirror.run("--bind=0.0.0.0", "--password-file", empty));
    }
  }

  @Test
  void aMissingArchiveIsNamed(@TempDir Path empty) throws Exception {
    try (MirrorProcess mirror = new MirrorProcess()) {
      assertRefused(1, "there is no archive at file://" + empty, mirror.run("file://" + empty));
    }
  }

  @Test
  void dataThatCannotBeMirroredIsNoFaultOfTheStore() throws Exception {
    try (MirrorProcess mirror = new MirrorProcess()) {
      assertRefused(1, "--skip-unsupported", mirror.run("--for=redis-7.0"));
    }
  }

  @Test
  void aWrongKeyStopsIt() throws Exception {
    try (MirrorProcess mirror = new MirrorProcess()) {
      String wrong = mirror.file("wrong", "test " + "b".repeat(64));
      assertRefused(10, "key", mirror.run("--archive.key-file", wrong));
    }
  }

  @Test
  void itsFlagsTakeEffect() throws Exception {
    try (MirrorProcess mirror = new MirrorProcess()) {
      int port =
          mirror.start(
              "--for=valkey-9.1",
              "--modules=JSON,bloom",
              "--skip-unsupported",
              "--maxmemory=100mb",
              "--password-file=" + mirror.file("password", "secret\n"));
      try (RespConnection client = RespConnection.open(port)) {
        assertTrue(client.call("INFO").text().startsWith("NOAUTH"));
        client.ask("AUTH", "secret");
        String info = client.ask("INFO").text();
        assertTrue(info.contains("mirror_ready:1\r\nmirror_for:valkey-9.1"), info);
        assertTrue(info.contains("maxmemory:" + (100 << 20)), info);
      }
    }
  }
}
