package io.pontoon.tests.fuzz;

import io.pontoon.common.rdb.FunctionPayload;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.script.Script;
import io.pontoon.common.script.ScriptException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What FUNCTION RESTORE is given behind a valid checksum, down to the libraries' Lua. The payloads
 * of keys have {@code RestoreCommandTest}, whole dumps {@code HostileDumpsTest}.
 */
class FunctionPayloadFuzzTest {
  private static final int BYTES_MAX = 1 << 20;

  private static final List<byte[]> SOURCES =
      Fuzzer.bytes(
          "#!lua name=a\nredis.register_function('f', function(k, a) return {k[1], #a} end)",
          "#!lua name=b\nlocal t = {'no-writes'}\nredis.register_function{function_name='g',"
              + " callback=function() return 1.5e3 end, flags=t, description=[[d]]}");

  /** The first source as Redis packs it with LZF: here in runs of literals. */
  private static byte[] packed() {
    String source = HexFormat.of().formatHex(SOURCES.getFirst());
    StringBuilder runs = new StringBuilder();
    for (int at = 0; at < source.length(); at += 64) {
      String run = source.substring(at, Math.min(source.length(), at + 64));
      runs.append("%02x".formatted(run.length() / 2 - 1)).append(run);
    }
    return HexFormat.of()
        .parseHex("f5c340%02x40%02x%s".formatted(runs.length() / 2, source.length() / 2, runs));
  }

  @Test
  void eachIsLoadedOrRefused() throws Exception {
    List<byte[]> corpus =
        List.of(
            FunctionPayload.records(SOURCES),
            FunctionPayload.records(SOURCES.subList(1, 2)),
            packed());
    List<byte[]> dictionary = new ArrayList<>(Fuzzer.NUMBERS);
    dictionary.addAll(
        Fuzzer.bytes(
            "\u00f5", "\u00c0", "\u00c2", "\u00c3", "\u0081", "\u00e0", "\n", "=", "(", "{", "}",
            "'", "[[", "--", "..", "nil", " name=", "\\"));
    new Fuzzer(corpus, dictionary)
        .run(
            "payloads of functions",
            (input, random) -> {
              try {
                FunctionPayload.sources(input, 0, input.length, BYTES_MAX).forEach(Script::library);
                return true;
              } catch (RdbException | ScriptException inWords) {
                return false;
              }
            });
  }
}
