package io.pontoon.tests.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.config.Setting;
import io.pontoon.common.config.StartupException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Whatever stands in a file of settings, in a flag or in CONFIG SET is taken or refused in words.
 */
@Tag("integration")
class ConfigFuzzTest {
  /** The first byte of a file says whose it is; it is not written. */
  private static final List<byte[]> FILES =
      Fuzzer.bytes(
          "nnode.id: 2\nwal:\n  fsync: os # risky\nmaxmemory: 1gb\n",
          "nnode: {id: 1, port: 7001}\n"
              + "cluster.nodes:\n"
              + "  - 1@127.0.0.1:7001/a\n"
              + "  - '2@[::1]:7002'\n",
          "n---\nraft:\n  heartbeat: &t 100ms\nnode.stop-wait: *t\nlanes: !!int 2\n",
          "rport: 6380\ncluster:\n  name: \"a\\x41\"\n  nodes: [1@a:1, 2@b:2]\n",
          "rrouter.deadline: >-\n  2s\nclient-output-limit: 64mb\nbackup.dir: /tmp/x\n",
          "rlimit:\n  user: {commands: 5}\n  overrides:\n  - address:10.0.0.0/8 bytes=1kb\n");

  private static final List<byte[]> YAML =
      Fuzzer.bytes(
          ": ",
          "\n",
          "\n  ",
          "- ",
          "[",
          "]",
          "{",
          "}",
          ",",
          "? ",
          "&t ",
          "*t",
          "!!",
          "!",
          "|",
          ">",
          "\"",
          "'",
          "\\",
          "\\U",
          "\\u",
          "\\x",
          "#",
          "%",
          "%YAML 1.",
          "%TAG ",
          "---\n",
          "...\n",
          "<<: ",
          "\t",
          "\0",
          "\u00f0\u009f\u0098\u0080",
          "${",
          "0",
          "-1",
          "99999999999",
          "FFFFFFFF");

  private static final List<byte[]> VALUES =
      Fuzzer.bytes(
          "0",
          "-",
          "+",
          "9",
          "2147483648",
          "9223372036854775807",
          "9223372036854775808",
          "kb",
          "gb",
          "t",
          "ms",
          "d",
          "%",
          " ",
          ",",
          ".",
          "@",
          ":",
          "/",
          "[",
          "]",
          "=",
          "::",
          "\0",
          "\u00d9\u00a3",
          "\u00c4\u00b0",
          "e9",
          "normal",
          "replica",
          "A",
          "user:",
          "address:");

  @Test
  void files(@TempDir Path dir) throws Exception {
    Path file = Files.createFile(dir.resolve("settings.yaml"));
    new Fuzzer(FILES, YAML)
        .run(
            "files of settings",
            (input, random) -> {
              int from = Math.min(1, input.length);
              // Written over and then cut: some file systems sync a file that was emptied.
              try (var out = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
                out.write(java.nio.ByteBuffer.wrap(input, from, input.length - from));
                out.truncate(input.length - from);
              }
              try {
                if (from == 1 && input[0] == 'n') {
                  NodeConfig.read(file, Map.of(), Map.of());
                } else {
                  RouterConfig.read(file, Map.of(), Map.of());
                }
                return true;
              } catch (StartupException inWords) {
                return false;
              }
            });
  }

  /** The first byte says which setting the value is for. */
  @Test
  void valuesOfSettings() throws Exception {
    List<Setting<?>> settings =
        Stream.of(NodeConfig.SCHEMA, RouterConfig.SCHEMA)
            .flatMap(schema -> schema.settings().stream())
            .distinct()
            .toList();
    Map<String, String> lists =
        Map.of(
            "cluster.nodes", "1@127.0.0.1:7001/a, 2@[::1]:7002",
            "cluster.seeds", "a:1,[::1]:2",
            "limit.overrides", "user:a commands=1 time=2s, address:fe80::/10 output=1mb");
    List<byte[]> corpus = new ArrayList<>();
    for (int i = 0; i < settings.size(); i++) {
      Setting<?> setting = settings.get(i);
      String value = lists.getOrDefault(setting.name(), setting.defaultText());
      for (int copies = setting.kind().isList() ? 20 : 1; copies > 0; copies--) {
        corpus.addAll(Fuzzer.bytes((char) i + value));
      }
    }
    new Fuzzer(corpus, VALUES)
        .run(
            "values of settings",
            (input, random) -> {
              try {
                return chosen(settings, input).parse(value(input), "flag") != null;
              } catch (StartupException inWords) {
                return false;
              }
            });
  }

  /** What CONFIG GET tells can be set again, and stays the same. */
  @Test
  void valuesOfConfigSet() throws Exception {
    List<ConfigOption> options = ConfigOption.all().values().stream().distinct().toList();
    List<byte[]> corpus = new ArrayList<>();
    for (int i = 0; i < options.size(); i++) {
      String value = options.get(i).defaultValue();
      if (normalized(options.get(i), value) != null) {
        for (int copies = value.contains(" ") ? 20 : 1; copies > 0; copies--) {
          corpus.addAll(Fuzzer.bytes((char) i + value));
        }
      }
    }
    new Fuzzer(corpus, VALUES)
        .run(
            "values of CONFIG SET",
            (input, random) -> {
              ConfigOption option = chosen(options, input);
              String normal = normalized(option, value(input));
              if (normal != null) {
                assertEquals(normal, normalized(option, normal), option.name());
              }
              return normal != null;
            });
  }

  /** Null when it is refused, in Redis's words and not in those of Java's parsers. */
  private static String normalized(ConfigOption option, String value) {
    try {
      return option.normalize(value, option.defaultValue());
    } catch (IllegalArgumentException refused) {
      if (refused.getClass() != IllegalArgumentException.class) {
        throw refused;
      }
      return null;
    }
  }

  private static <T> T chosen(List<T> all, byte[] input) {
    return all.get(input.length == 0 ? 0 : (input[0] & 0xff) % all.size());
  }

  private static String value(byte[] input) {
    return input.length == 0 ? "" : new String(input, 1, input.length - 1, StandardCharsets.UTF_8);
  }
}
