package io.pontoon.tests.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.tests.harness.ForEachGroupCount;
import io.pontoon.tests.harness.Target;
import io.pontoon.tests.harness.TargetExtension;
import io.pontoon.tests.harness.TestSeed;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Commands that pick at random choose uniformly, and independently of the commands before and after
 * them, however they are sent.
 */
@ForEachGroupCount
@ExtendWith(TargetExtension.class)
@ResourceLock(TargetExtension.LOCK)
@Tag("integration")
class RandomCommandsTest {
  private static final int BATCH = 20;
  private static final String LUA = "EVAL return(math.random(ARGV[1])-1) 0 SIZE";

  /**
   * The commands that pick from a collection. KEY represents the collection, and COPY a new copy of
   * it.
   */
  private static final List<String> ON_COLLECTIONS =
      List.of(
          "SRANDMEMBER KEY",
          "SRANDMEMBER KEY 5",
          "SRANDMEMBER KEY -5",
          "SPOP COPY",
          "SPOP COPY 5",
          "HRANDFIELD KEY",
          "HRANDFIELD KEY 5",
          "HRANDFIELD KEY -5",
          "ZRANDMEMBER KEY",
          "ZRANDMEMBER KEY 5",
          "ZRANDMEMBER KEY -5",
          "VRANDMEMBER KEY",
          "VRANDMEMBER KEY 5",
          "VRANDMEMBER KEY -5",
          LUA);

  private static final String PASSWORD = "ACL GENPASS 4";

  private enum Mode {
    ALONE,
    PIPELINE,
    MULTI,
    ONE_SCRIPT,
    PIPELINED_SCRIPTS
  }

  private final SplittableRandom random = new SplittableRandom(TestSeed.FIRST_WORLD);
  private final List<String> failures = new ArrayList<>();
  private RespConnection client;

  @Test
  void everyRandomCommandOfTheTableIsTested() {
    Set<String> tested =
        Stream.concat(ON_COLLECTIONS.stream(), Stream.of("RANDOMKEY", "ACL|GENPASS"))
            .map(line -> line.split(" ", -1)[0].toLowerCase(Locale.ROOT))
            .collect(Collectors.toSet());
    Set<String> untested = new TreeSet<>();
    CommandTable.standard().rows().stream()
        .filter(row -> !row.isInternal() && row.summary().matches("(?i).*\\brandom.*"))
        .map(CommandSpec::name)
        .filter(name -> !tested.contains(name))
        .forEach(untested::add);
    assertEquals(Set.of(), untested);
  }

  @Test
  void choicesAreUniformAndIndependent(Target target) {
    run(target, 4 * BATCH, 10 * BATCH);
  }

  @Test
  @Tag("long")
  void manyChoicesAreUniformAndIndependent(Target target) {
    run(target, 40 * BATCH, 100 * BATCH);
  }

  private void run(Target target, int calls, int callsForKeys) {
    try (RespConnection connection = target.connect()) {
      client = connection;
      for (int size : new int[] {8, 150}) {
        fillCollections(size);
        for (String command : ON_COLLECTIONS) {
          check(command, size, calls, List.of(Mode.values()));
        }
        fillKeys(size);
        check("RANDOMKEY", size, callsForKeys, List.of(Mode.values()));
      }
      check(PASSWORD, 16, calls, List.of(Mode.ALONE, Mode.PIPELINE, Mode.MULTI));
    }
    assertTrue(failures.isEmpty(), () -> String.join("\n", failures));
  }

  /**
   * Creates the collections. Each element begins with its number. Collections of the larger size
   * are paged.
   */
  private void fillCollections(int size) {
    List<String> lines = new ArrayList<>(List.of("FLUSHALL"));
    for (int i = 0; i < size; i++) {
      String name = i + (size > 100 ? ":" + "x".repeat(40 + i % 3 * 40) : "");
      lines.add("SADD {r}S " + name);
      lines.add("HSET {r}H " + name + " " + "y".repeat(size > 100 && i % 10 == 0 ? 2000 : 1));
      lines.add("ZADD {r}Z " + i % 3 + " " + name);
      lines.add("VADD {r}V VALUES 2 1 " + i + " " + name);
    }
    exchange(lines);
  }

  /**
   * Creates the keys. Half of the keys share a slot, and so a group. Another database has many more
   * keys.
   */
  private void fillKeys(int size) {
    List<String> lines = new ArrayList<>(List.of("FLUSHALL", "SELECT 1"));
    lines.add(
        IntStream.range(0, 3000)
            .mapToObj(i -> " o" + i + " 1")
            .collect(Collectors.joining("", "MSET", "")));
    lines.add("SELECT 0");
    IntStream.range(0, size).forEach(i -> lines.add("SET " + i + (i % 2 == 0 ? "{r}" : "") + " 1"));
    exchange(lines);
  }

  private void check(String command, int size, int calls, List<Mode> modes) {
    for (Mode mode : modes) {
      List<Integer> sample = new ArrayList<>();
      for (int i = 0; i < calls; i += BATCH) {
        for (Reply reply : batch(command.replace("SIZE", "" + size), mode)) {
          List<Reply> all = reply.parts() == null ? List.of(reply) : reply.parts();
          // With a positive count, the elements of one reply are distinct and may be sorted. They
          // are therefore not independent, so sample only one of them.
          (command.endsWith("-5") ? all : List.of(all.get(random.nextInt(all.size()))))
              .forEach(each ->
                  sample.add(
                      Integer.parseInt(
                          each.text().split("[:{]", -1)[0], command.equals(PASSWORD) ? 16 : 10)));
        }
      }
      Uniformity.faults(sample, size)
          .forEach(fault -> failures.add("%s of %d, %s: %s".formatted(command, size, mode, fault)));
    }
  }

  /** The replies of {@link #BATCH} calls that directly follow each other. */
  private List<Reply> batch(String command, Mode mode) {
    String key = "{r}" + command.charAt(0);
    List<String> calls =
        IntStream.range(0, BATCH)
            .mapToObj(i -> command.replace(" KEY", " " + key).replace(" COPY", " {r}copy" + i))
            .toList();
    if (command.contains(" COPY")) {
      exchange(
          IntStream.range(0, BATCH)
              .mapToObj(i -> "COPY " + key + " {r}copy" + i + " REPLACE")
              .toList());
    }
    return switch (mode) {
      case ALONE -> calls.stream().map(call -> exchange(List.of(call)).getFirst()).toList();
      case PIPELINE -> exchange(calls);
      case MULTI ->
          exchange(
                  Stream.of(List.of("MULTI"), calls, List.of("EXEC"))
                      .flatMap(List::stream)
                      .toList())
              .getLast()
              .parts();
      case ONE_SCRIPT -> exchange(List.of(script(calls))).getFirst().parts();
      case PIPELINED_SCRIPTS ->
          exchange(
                  IntStream.range(0, BATCH / 2)
                      .mapToObj(i -> script(calls.subList(2 * i, 2 * i + 2)))
                      .toList())
              .stream()
              .flatMap(reply -> reply.parts().stream())
              .toList();
    };
  }

  private static String script(List<String> calls) {
    List<String> keys = new ArrayList<>();
    List<String> expressions = new ArrayList<>();
    for (String call : calls) {
      List<String> words = new ArrayList<>();
      for (String word : call.split(" ", -1)) {
        words.add(
            word.startsWith("{r}") && keys.add(word)
                ? "KEYS[" + keys.size() + "]"
                : "'" + word + "'");
      }
      expressions.add(
          call.startsWith("EVAL")
              ? "math.random(" + words.getLast() + ")-1"
              : "redis.call(" + String.join(",", words) + ")");
    }
    return "EVAL return{%s} %d %s"
        .formatted(String.join(",", expressions), keys.size(), String.join(" ", keys));
  }

  private List<Reply> exchange(List<String> lines) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    lines.forEach(
        line -> bytes.writeBytes(RespConnection.encode(NewerCommands.parse(line).getFirst())));
    client.send(bytes.toByteArray());
    List<Reply> replies = new ArrayList<>();
    for (String line : lines) {
      replies.add(client.read());
      assertFalse(replies.getLast().isError(), () -> line + ": " + replies.getLast());
    }
    return replies;
  }
}
