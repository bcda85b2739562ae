package io.pontoon.common.script;

import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.resp.RespWriter;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Runs scripts for tests. Sources and replies are text with one byte in each character. */
final class Scripts {
  static final long MEMORY = 8 << 20;
  static final long STEPS = 50_000_000;
  static final List<String> KEYS = List.of("k1", "k2");
  static final List<String> ARGV = List.of("10", "text", "");

  private Scripts() {}

  static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static ScriptRun start(String source) {
    return start(Script.compile(bytes(source)), "");
  }

  static ScriptRun start(int clusterVersion, String source) {
    return new ScriptRun(
        Script.compile(bytes(source)),
        "",
        meter -> ScriptRun.list(meter, KEYS.stream().map(Scripts::bytes).toList()),
        meter -> ScriptRun.list(meter, ARGV.stream().map(Scripts::bytes).toList()),
        MEMORY,
        clusterVersion > 8,
        RedisVersion.V7_4);
  }

  static ScriptRun start(Script script, String function) {
    return new ScriptRun(
        script,
        function,
        KEYS.stream().map(Scripts::bytes).toList(),
        ARGV.stream().map(Scripts::bytes).toList(),
        MEMORY);
  }

  /** The words of the command at which the run stands. */
  static List<String> command(ScriptRun run) {
    List<String> words = new ArrayList<>(List.of(run.command().name().replaceFirst("\\|.*", "")));
    IntStream.range(0, run.args().count()).mapToObj(run.args()::text).forEach(words::add);
    return words;
  }

  static void reply(ScriptRun run, String reply) {
    run.reply(bytes(reply), 0, reply.length());
  }

  static String result(ScriptRun run, boolean resp3) {
    RespWriter writer = new RespWriter(16).protocol(resp3);
    run.writeResult(writer);
    return new String(writer.toBytes(), StandardCharsets.ISO_8859_1);
  }

  /** Runs to the end in slices of so many steps; {@code server} replies to each command. */
  static String finish(
      ScriptRun run, long slice, boolean resp3, Function<ScriptRun, String> server) {
    while (run.steps() < STEPS) {
      switch (run.run(slice)) {
        case CALL -> reply(run, server.apply(run));
        case PAUSED -> {}
        case DONE -> {
          return result(run, resp3);
        }
        case OUT_OF_MEMORY -> {
          return "out of memory";
        }
      }
    }
    return "out of steps";
  }

  /** The RESP2 reply with spaces for line ends; every command is answered with 7. */
  static String finish(ScriptRun run) {
    return finish(run, STEPS, false, _ -> ":7\r\n").replace("\r\n", " ").strip();
  }

  static String eval(String source) {
    return finish(start(source));
  }

  /** The lines of a resource without blank ones and comments; ¶ becomes a line end. */
  static List<String> lines(String file) {
    try (InputStream in = Scripts.class.getResourceAsStream(file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("-- "))
          .map(line -> line.replace('¶', '\n'))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
