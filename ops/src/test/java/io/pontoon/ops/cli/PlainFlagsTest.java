package io.pontoon.ops.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.ops.process.Serving;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PlainFlagsTest {
  @Test
  void namesAndTheirOtherNamesAreRead() {
    PlainFlags flags =
        PlainFlags.of(
            Serving.NODE,
            List.of("--config", "n.yaml", "--node-id=2", "--node.port", "7", "--stateful-set"));
    assertEquals(Path.of("n.yaml"), flags.file());
    assertEquals(
        Map.of("node.id", "2", "node.port", "7", Serving.STATEFUL_SET, ""), flags.settings());
  }

  @Test
  void nothingIsPlain() {
    assertEquals(new PlainFlags(null, Map.of()), PlainFlags.of(Serving.ROUTER, List.of()));
  }

  /** The library has words for what is wrong, and knows help, files of flags and quotes. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "--help",
        "-h",
        "--no.such=1",
        "--port",
        "--port=",
        "--port --zone x",
        "--port 1 --port 2",
        "--port 1 more",
        "--stateful-set",
        "@flags",
        "--port @flags",
        "--port '1'"
      })
  void theRestIsLeftToTheLibrary(String line) {
    assertNull(PlainFlags.of(Serving.ROUTER, List.of(line.split(" "))));
  }
}
