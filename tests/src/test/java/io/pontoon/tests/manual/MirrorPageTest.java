package io.pontoon.tests.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.tests.harness.DevServer;
import io.pontoon.tests.harness.Places;
import io.pontoon.tests.harness.RedisServer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Follows the recipes of the page on the mirror. Each host is a port on the loopback address, the
 * bucket is a directory, and a shell function stands in for systemd.
 */
@Tag("long")
@ResourceLock(Terminal.PORTS)
class MirrorPageTest {
  static final String PAGE = "ops/docs/mirror.md";

  /** Matches a command that keeps running. The last word of its comment names its files. */
  private static final Pattern SERVICE =
      Pattern.compile("(.*?) +# (?:on the host|as the unit|in a terminal of its) (\\w+)");

  private static final String SYSTEMD =
      """
      systemctl() { kill "$(cat "$2.pid")" && until [ -f "$2.ended" ]; do sleep 0.1; done; rm "$2.ended"; }
      """;

  /** Values of many types, including those that a follower stores in another form. */
  private static final List<String> DATA =
      List.of(
          "SET greeting hello EX 9000",
          "HSET doc:1 t hello other 1",
          "HEXPIRE doc:1 9000 FIELDS 1 other",
          "ZADD scores 1.5 a 2 b",
          "PFADD visitors a b c",
          "XADD events 1-1 a 1",
          "XGROUP CREATE events group 0",
          "XREADGROUP GROUP group reader STREAMS events '>'",
          "XNACK events group FAIL IDS 1 1-1",
          "-n 5 RPUSH list a b",
          "FUNCTION LOAD $'#!lua name=one\\n"
              + "redis.register_function(\"one\", function() return 1 end)'");

  private final Map<String, String> places = new LinkedHashMap<>();

  @Test
  void theWayBackTheStandbyAndTheFeedWork() {
    List<Example> examples = Example.of(PAGE);
    assertEquals(5, examples.size(), "the page has changed");
    try (Terminal terminal = new Terminal();
        RedisServer valkey = RedisServer.ofRelease("valkey-9.1");
        DevServer standby = new DevServer(1)) {
      int mirror = Places.freePort();
      places.put("s3://bucket/prod", "/tmp/archive");
      places.put("--bind 0.0.0.0", "--port " + mirror);
      places.put("REPLICAOF mirror 6390", "REPLICAOF 127.0.0.1 " + mirror);
      places.put("-h mirror -p 6390", "-p " + mirror);
      places.put("mirror:6390", "127.0.0.1:" + mirror);
      Map.of("db", 6379, "valkey", valkey.port(), "standby", standby.port())
          .forEach((host, port) -> {
            places.put("-h " + host, "-p " + port);
            places.put(host + ":6379", "127.0.0.1:" + port);
          });
      terminal.define(SYSTEMD);
      type(terminal, "printf %064d 1 >archive.key && echo secret >mirror.password");
      type(
          terminal,
          "pontoon dev --nodes 1 --shards 2 --archive /tmp/archive --archive.key-file archive.key");
      DATA.forEach(command -> type(terminal, "redis-cli -h db " + command));

      follow(terminal, examples.subList(0, 2));
      type(terminal, "redis-cli -h valkey INCR promoted  # \"1\"");
      type(terminal, "redis-cli -h valkey FCALL one 0  # \"1\"");
      type(terminal, "systemctl stop mirror");
      followStandby(terminal, examples.get(2), examples.get(3));
      follow(terminal, examples.subList(4, 5));
      type(terminal, "grep -c greeting dump.rdb");
      type(terminal, "cat own.log  # shows \"Logging commands\"");
      type(terminal, "redis-cli -h db INCR fed");
      type(terminal, "tr -d '\"' <own.log  # shows \"SET,fed,1\"");
    }
  }

  private void followStandby(Terminal terminal, Example feeding, Example promotion) {
    type(terminal, "redis-cli -h db TS.CREATE raw && redis-cli -h db TS.CREATE sums");
    type(terminal, "redis-cli -h db TS.CREATERULE raw sums AGGREGATION sum 10");
    type(
        terminal, "redis-cli -h db JSON.SET json . '[1]' && redis-cli -h db TDIGEST.CREATE digest");
    type(terminal, "redis-cli -h db TS.ADD raw 1 5 && redis-cli -h db FT.DICTADD words kept gone");
    follow(terminal, List.of(feeding));
    type(terminal, "redis-cli -h db FT.DICTDEL words gone && redis-cli -h db SET last 1");
    type(terminal, "redis-cli -h standby EXISTS last  # shows \"1\"");
    type(terminal, "redis-cli -h standby EXISTS digest  # shows \"1\"");
    type(
        terminal,
        "REDISCLI_AUTH=$PW pontoon import --from mirror:6390 --server standby:6379 --compare-only");
    follow(terminal, List.of(promotion));
    type(terminal, "redis-cli -h standby TS.INFO raw | grep sums");
    type(terminal, "redis-cli -h standby GET greeting  # \"hello\"");
    type(terminal, "test \"$(redis-cli -h standby FT.DICTDUMP words | cat)\" = kept");
    type(
        terminal,
        "redis-cli -h standby TS.ADD raw 11 1 && redis-cli -h standby TS.GET sums | grep 5");
  }

  private void follow(Terminal terminal, List<Example> examples) {
    examples.forEach(example -> example.lines().forEach(line -> type(terminal, line)));
  }

  private void type(Terminal terminal, String written) {
    String line = written;
    for (Map.Entry<String, String> place : places.entrySet()) {
      line = line.replace(place.getKey(), place.getValue());
    }
    Matcher service = SERVICE.matcher(line);
    if (service.matches()) {
      line =
          "{ %1$s >%2$s.log 2>&1 & echo $! >%2$s.pid; wait; touch %2$s.ended; } >/dev/null 2>&1 &"
              .formatted(service.group(1), service.group(2));
    } else if (line.matches(".*(--compare-only|pontoon promote).*")) {
      // Terminal would repeat it until it shows the text, but the first run must succeed.
      line = line.replaceFirst(" +# shows (.*)", " | grep $1");
    }
    terminal.type(line);
  }
}
