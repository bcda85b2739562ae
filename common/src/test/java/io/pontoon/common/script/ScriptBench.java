package io.pontoon.common.script;

import io.pontoon.common.resp.RespWriter;
import java.lang.management.ManagementFactory;
import java.util.List;

/**
 * The CPU time of the engine alone: {@code java -cp <test class path>
 * io.pontoon.common.script.ScriptBench}. With the argument {@code hostile}: what a step of each
 * hostile script costs, and its longest slice.
 */
final class ScriptBench {
  private static final long MEMORY = 64 << 20;
  private static final byte[] ONE = Scripts.bytes(":1\r\n");
  private static final List<byte[]> KEYS = List.of(Scripts.bytes("limit:user:1234"));
  private static final List<byte[]> ARGV = List.of(Scripts.bytes("100"), Scripts.bytes("60000"));
  private static final String LIMITER =
"""
local used = redis.call('INCR', KEYS[1])
if used == 1 then redis.call('PEXPIRE', KEYS[1], ARGV[2]) end
local limit = tonumber(ARGV[1])
return {used <= limit and 1 or 0, math.max(0, limit - used), redis.call('PTTL', KEYS[1])}
""";

  private ScriptBench() {}

  public static void main(String[] args) {
    if (args.length > 0) {
      Scripts.lines("endless.txt").forEach(ScriptBench::hostile);
      Scripts.lines("greedy.txt").forEach(ScriptBench::hostile);
      return;
    }
    typical("rate limiter", 200_000, LIMITER);
    typical("return 1", 200_000, "return 1");
    typical(
        "JSON",
        20_000,
        "return cjson.decode(cjson.encode{id = 12, name = 'some job', tags = {'a', 'b'}}).id");
    typical("loop of 10^6", 2, "local sum = 0 for i = 1, 1e6 do sum = sum + i % 7 end return sum");
    typical(
        "fib(25)",
        2,
        "local function f(n) return n < 2 and n or f(n - 1) + f(n - 2) end return f(25)");
  }

  private static long cpuNanos() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  private static void typical(String name, int runs, String source) {
    Script script = Script.compile(Scripts.bytes(source));
    RespWriter out = new RespWriter(256);
    long best = Long.MAX_VALUE;
    for (int round = 0; round < 15; round++) {
      long began = cpuNanos();
      for (int i = 0; i < runs; i++) {
        runOnce(script, out);
      }
      best = Math.min(best, cpuNanos() - began);
    }
    System.out.printf("%-14s %,12d ns %,10d steps%n", name, best / runs, runOnce(script, out));
  }

  private static long runOnce(Script script, RespWriter out) {
    ScriptRun run = new ScriptRun(script, "", KEYS, ARGV, MEMORY);
    while (run.run(Long.MAX_VALUE) == ScriptRun.State.CALL) {
      run.reply(ONE, 0, ONE.length);
    }
    out.truncate(0);
    run.writeResult(out);
    return run.steps();
  }

  private static void hostile(String source) {
    ScriptRun run = new ScriptRun(Script.compile(Scripts.bytes(source)), "", KEYS, ARGV, MEMORY);
    long began = cpuNanos();
    long longest = 0;
    for (boolean paused = true; paused && run.steps() < 20_000_000; ) {
      long before = cpuNanos();
      paused = run.run(10_000) == ScriptRun.State.PAUSED;
      longest = Math.max(longest, cpuNanos() - before);
    }
    System.out.printf(
        "%4d ns a step, longest slice %3d ms: %.90s%n",
        (cpuNanos() - began) / run.steps(), longest / 1_000_000, source);
  }
}
