package io.pontoon.tests.transfer;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import io.pontoon.tests.harness.Await;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;

/**
 * Writes all types at random, on a thread of its own, and keeps renewing short TTLs. Most commands
 * leave a different value if they are executed twice, late or not at all. It follows a cluster's
 * redirections; commands that the server does not know simply fail there.
 */
final class RandomWriter implements AutoCloseable {
  /**
   * The number of hash tags. Keys share them, so that a command may name several keys in a cluster.
   */
  static final int TAGS = 12;

  private static final int SESSIONS = 8;
  private static final int SHORT_TTL_MILLIS = 400;

  /**
   * The command templates. {@code @x} is a key of type x, {@code #} a small number, and {@code %} a
   * short TTL.
   */
  private static final List<String> COMMANDS =
      """
      SET @s v#
      SET @s v# PX %
      SET @s v# EX 3600
      SET @s v# KEEPTTL
      SETEX @s 3600 v#
      APPEND @s #
      SETRANGE @s # x
      SETBIT @s # 1
      GETDEL @s
      GETEX @s PX %
      MSET @s a @s b
      BITOP XOR @s @s @s
      INCRBY @n #
      INCRBYFLOAT @f 0.#
      PFADD @p a# b#
      PFMERGE @p @p
      RPUSH @l a# b# c#
      LPOP @l
      LMOVE @l @l LEFT RIGHT
      LINSERT @l BEFORE a# x
      SORT @l ALPHA LIMIT 0 9 STORE @l
      SADD @e a# # b#
      SPOP @e
      SMOVE @e @e a#
      SUNIONSTORE @e @e @e
      ZINCRBY @z #.5 m#
      ZPOPMIN @z
      ZADD @z # a# -inf b#
      ZINTERSTORE @z 2 @z @z AGGREGATE MAX
      GEOADD @g 13.# 38.# m#
      HINCRBY @h f# #
      HSET @h g# v#
      HDEL @h f#
      HPEXPIRE @h % FIELDS 1 f#
      HEXPIRE @h 3600 FIELDS 2 f# g#
      HPERSIST @h FIELDS 1 f#
      HSETEX @h EX 3600 FIELDS 1 g# v
      XADD @x * f #
      XADD @x * g # h #
      XTRIM @x MAXLEN 1#
      XADD @x MAXLEN ~ 1# LIMIT 200 * f #
      XTRIM @x MAXLEN ~ 0 LIMIT 100
      XGROUP CREATE @x group 0 MKSTREAM
      XREADGROUP GROUP group c# COUNT 2 STREAMS @x >
      XADD @x IDMP p# i# * f #
      XADD @x IDMPAUTO p * f same
      XADD @x DELREF MAXLEN 2# * f #
      MSETEX 2 @s a @s b EX 3600
      SET @s w IFEQ v#
      DELEX @s IFEQ v#
      DELIFEQ @s v#
      INCREX @n BYINT # EX 3600
      PEXPIRE @l %
      PEXPIRE @h %
      EXPIRE @z 3600
      PERSIST @l
      DEL @e @l
      UNLINK @z
      RENAME @h @h
      COPY @x @x REPLACE
      MOVE @n 3
      EVAL redis.call('INCR',KEYS[1]);redis.call('RPUSH',KEYS[2],'s') 2 @n @l
      """
          .lines()
          .toList();

  private final Random random;
  private final List<Integer> ports;
  private final boolean selects;
  private final boolean duplicates;
  private final Map<Integer, RespConnection> connections = new HashMap<>();
  private final Map<Integer, Integer> portOfTag = new HashMap<>();
  private final Thread thread;
  private final AtomicLong written = new AtomicLong();
  private volatile boolean isStopped;

  /** With a single port, the writer also uses databases other than 0. */
  RandomWriter(long seed, List<Integer> ports) {
    this(seed, ports, true);
  }

  /** If {@code duplicates} is true, an idempotent XADD may repeat an earlier one. */
  RandomWriter(long seed, List<Integer> ports, boolean duplicates) {
    this.duplicates = duplicates;
    this.random = new Random(seed);
    this.ports = ports;
    this.selects = ports.size() == 1;
    this.thread = Thread.ofPlatform().daemon().start(this::run);
  }

  /** Waits until {@code commands} more commands have been executed. */
  void await(int commands) {
    long goal = written.get() + commands;
    Await.until("the writer goes on", Await.PATIENCE, () -> written.get() >= goal);
  }

  private void run() {
    while (!isStopped) {
      renew(SHORT_TTL_MILLIS);
      if (selects) {
        call(0, "SELECT", Integer.toString(List.of(0, 0, 3, 15).get(random.nextInt(4))));
      }
      for (int i = 0; i < 40; i++) {
        int tag = random.nextInt(TAGS);
        String form = COMMANDS.get(random.nextInt(COMMANDS.size()));
        if (!duplicates) {
          form = form.replaceFirst("(IDMP|IDMPAUTO) p", "$0" + UUID.randomUUID());
        }
        String command =
            Pattern.compile("@.|#|%").matcher(form).replaceAll(sign -> fill(sign.group(), tag));
        written.addAndGet(call(tag, command.split(" ")) ? 1 : 0);
      }
      Await.elapse(Duration.ofMillis(20));
    }
    renew(3_600_000);
    connections.values().forEach(RespConnection::close);
  }

  private String fill(String sign, int tag) {
    return switch (sign) {
      case "#" -> Integer.toString(random.nextInt(10));
      case "%" -> Integer.toString(1 + random.nextInt(SHORT_TTL_MILLIS));
      default -> "{" + tag + "}" + sign.substring(1) + random.nextInt(2);
    };
  }

  /**
   * Renews the TTLs of the session keys. A key that has wrongly expired restarts its counter at 1,
   * which the comparison of the data detects.
   */
  private void renew(int millis) {
    if (selects) {
      call(0, "SELECT", "3");
    }
    for (int i = 0; i < SESSIONS; i++) {
      call(i, "INCR", "{" + i + "}session");
      call(i, "PEXPIRE", "{" + i + "}session", Integer.toString(millis));
    }
  }

  private boolean call(int tag, String... command) {
    int port = portOfTag.computeIfAbsent(tag, _ -> ports.get(random.nextInt(ports.size())));
    try {
      Reply reply = connection(port).call(command);
      if (reply.isError() && reply.text().matches("(MOVED|ASK) .*")) {
        port = Integer.parseInt(reply.text().replaceAll(".*:", ""));
        if (reply.text().startsWith("ASK")) {
          connection(port).call("ASKING");
        } else {
          portOfTag.put(tag, port);
        }
        reply = connection(port).call(command);
      }
      return !reply.isError();
    } catch (ServerException down) {
      connections.remove(port);
      portOfTag.remove(tag);
      return false;
    }
  }

  private RespConnection connection(int port) {
    return connections.computeIfAbsent(port, RespConnection::open);
  }

  /** Stops, and waits until all short TTLs have expired. */
  void stop() {
    close();
    Await.elapse(Duration.ofMillis(SHORT_TTL_MILLIS));
  }

  @Override
  public void close() {
    isStopped = true;
    Await.until("the writer stops", Await.PATIENCE, () -> !thread.isAlive());
  }
}
