package io.pontoon.router.command.server;

import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.request.LocalCommand.Writing;
import io.pontoon.router.request.LocalCommands;
import io.pontoon.router.status.HotKeys;
import io.pontoon.router.status.ReplyValue;
import io.pontoon.router.status.RouterFacts;
import io.pontoon.router.status.Statistics;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** {@code HOTKEYS}: starts, stops and reports this router's {@link HotKeys} session. */
@NullMarked
final class HotKeysCommands {
  private static final int COUNT_MAX = 64;
  private static final int SECONDS_MAX = 1_000_000;

  private final RouterFacts facts;
  private final Statistics statistics;

  HotKeysCommands(RouterFacts facts) {
    this.facts = facts;
    this.statistics = facts.statistics();
  }

  void register(LocalCommands commands) {
    commands.bind(
        "hotkeys|start", Writing.inOrder((args, client, to) -> start(args, client.now(), to)));
    commands.bind("hotkeys|stop", Writing.inOrder((args, client, to) -> stop(client.now(), to)));
    commands.bind("hotkeys|get", Writing.inOrder((args, client, to) -> get(client.now(), to)));
    commands.bind("hotkeys|reset", Writing.inOrder((args, client, to) -> reset(client.now(), to)));
  }

  private void start(Args args, long now, RespWriter to) {
    try {
      HotKeys before = statistics.hotKeys.get();
      String running = "ERR hotkey tracking session already in progress";
      require(before == null || !before.isActive(now), running);
      HotKeys session = new HotKeys(options(args), now, facts.clock().wallMillis());
      require(statistics.hotKeys.compareAndSet(before, session), running);
      to.ok();
    } catch (IllegalArgumentException wrong) {
      to.error(String.valueOf(wrong.getMessage()));
    }
  }

  /** Parses the options. Throws {@link IllegalArgumentException} with the error reply. */
  private static HotKeys.Options options(Args args) {
    require(args.count() > 2 && args.is(1, "METRICS"), "ERR METRICS parameter is required");
    int end = 3 + (int) number(args, 2, 2, "ERR METRICS count must be > 0 and <= 2");
    require(
        end <= args.count(), "ERR METRICS count does not match number of metric types provided");
    boolean byTime = hasMetric(args, end, "CPU");
    boolean byBytes = hasMetric(args, end, "NET");
    require(byTime || byBytes, "ERR METRICS no valid metrics passed. Supported: CPU|NET");
    long count = 10;
    long nanos = Long.MAX_VALUE;
    long ratio = 1;
    for (int i = end; i < args.count(); i += 2) {
      require(i + 1 < args.count(), "ERR syntax error");
      require(!args.is(i, "SLOTS"), "ERR SLOTS parameter cannot be used in non-cluster mode");
      if (args.is(i, "COUNT")) {
        count = number(args, i + 1, COUNT_MAX, "ERR COUNT must be between 1 and " + COUNT_MAX);
      } else if (args.is(i, "DURATION")) {
        String error = "ERR DURATION must be between 1 and " + SECONDS_MAX;
        nanos = number(args, i + 1, SECONDS_MAX, error) * 1_000_000_000L;
      } else {
        require(args.is(i, "SAMPLE"), "ERR syntax error");
        ratio = number(args, i + 1, Integer.MAX_VALUE, "ERR SAMPLE ratio must be positive");
      }
    }
    return new HotKeys.Options(byTime, byBytes, (int) count, nanos, ratio);
  }

  private static boolean hasMetric(Args args, int end, String name) {
    long times = IntStream.range(3, end).filter(i -> args.is(i, name)).count();
    require(times < 2, "ERR METRICS " + name + " defined more than once!");
    return times == 1;
  }

  private static long number(Args args, int i, long max, String error) {
    long number = ArgumentNumbers.number(args, i).orElse(0);
    require(number >= 1 && number <= max, error);
    return number;
  }

  private static void require(boolean valid, String error) {
    if (!valid) {
      throw new IllegalArgumentException(error);
    }
  }

  private void stop(long now, RespWriter to) {
    HotKeys session = statistics.hotKeys.get();
    if (session == null || !session.isActive(now)) {
      to.nil();
    } else {
      session.stop(now);
      to.ok();
    }
  }

  private void get(long now, RespWriter to) {
    HotKeys session = statistics.hotKeys.get();
    if (session == null) {
      to.nil();
    } else {
      Map<String, Object> fields = ReplyValue.map();
      session.report(now, fields);
      ReplyValue.write(to, List.of(fields));
    }
  }

  private void reset(long now, RespWriter to) {
    HotKeys session = statistics.hotKeys.get();
    if (session != null && session.isActive(now)) {
      to.error("ERR hotkey tracking session in progress, stop tracking first");
    } else {
      statistics.hotKeys.compareAndSet(session, null);
      to.ok();
    }
  }
}
