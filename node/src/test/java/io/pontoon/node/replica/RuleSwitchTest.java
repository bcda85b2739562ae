package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.common.topology.RuleChange.Phase;
import io.pontoon.node.meta.FourNodes;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.migration.RuleStep;
import io.pontoon.node.migration.RuleSurvey;
import io.pontoon.node.migration.RuleTransfer;
import io.pontoon.node.recover.RecoveryPlan;
import io.pontoon.node.recover.SurvivingGroup;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two groups go through a change of the prefix rules, entry by entry. */
class RuleSwitchTest {
  private static final PrefixRules NEXT = PrefixRules.of("q:");

  private final List<TwoReplicas> groups = List.of(new TwoReplicas(), new TwoReplicas());
  private ClusterMap map = FourNodes.map(2, 3);

  /** The group to which the new prefix rule moves its keys; {@code source} is the other group. */
  private final int target = map.slots().of(NEXT.slot(bytes("q:")));

  private final int source = 3 - target;
  private int names;

  @AfterEach
  void close() {
    groups.forEach(TwoReplicas::close);
  }

  private TwoReplicas group(int id) {
    return groups.get(id - 1);
  }

  /**
   * Returns a new key that matches the rule, and that belongs to this group while the rule is not
   * in effect.
   */
  private String key(int group) {
    String key;
    do {
      key = "q:" + ++names;
    } while (map.slots().of(map.slotOf(bytes(key))) != group);
    return key;
  }

  /** Runs a command at the group of its first key. */
  private String call(String line) {
    return group(map.slots().of(map.slotOf(bytes(line.split(" ", 3)[1])))).write(line);
  }

  private void report(Phase phase) {
    for (int id = 1; id <= 2; id++) {
      map = MapChange.apply(map, new MapChange.RulesReported(number(), phase, id, 0, 0));
    }
  }

  private long number() {
    return map.rules().change().number();
  }

  private void freeze(PrefixRules next) {
    map = MapChange.apply(map, new MapChange.RulesRequested(map.rules().latest(), next));
    report(Phase.SURVEY);
    groups.forEach(group -> group.rules(new RuleStep.Freeze(number(), next)));
  }

  private RuleTransfer.Export export(int id) {
    KeyspaceStateMachine machine = group(id).machine;
    try (RuleSurvey survey = new RuleSurvey(machine.slots(), map.rules().change().next())) {
      assertTrue(survey.advance(Integer.MAX_VALUE));
      return RuleTransfer.export(machine.slots(), id, survey.names(), map, machine.stamp());
    }
  }

  private void copy() {
    for (int id : List.of(1, 2)) {
      export(id)
          .byGroup()
          .forEach((to, all) -> group(to).rules(new RuleStep.Piece(number(), id, 1, 0, true, all)));
    }
    groups.forEach(TwoReplicas::restore);
    report(Phase.COPY);
  }

  private void settle(int id) {
    group(id).rules(RuleStep.Settle.of(map, id));
    group(id).restore();
    group(id).epoch = map.slotsEpoch();
  }

  private void change(PrefixRules next) {
    freeze(next);
    copy();
    settle(1);
    settle(2);
    report(Phase.SWITCH);
  }

  private static String words(String format) {
    return IntStream.range(0, 600)
        .mapToObj(i -> format.replace("#", Integer.toString(i)))
        .collect(Collectors.joining(" "));
  }

  @Test
  void valuesOfAllTypesAndSizesKeepTheirContentAndTimes() {
    String pad = "x".repeat(70);
    String database = new String(Database.named(5, new byte[0]), StandardCharsets.ISO_8859_1);
    List<String> reads = new ArrayList<>();
    for (String writesAndRead :
        List.of(
            "set K " + "v".repeat(200_000) + ";get K",
            "hset K f 1 g 2;hpexpire K 9000 fields 1 f;hpttl K fields 2 f g",
            "hset K " + words("f# #" + pad) + ";hpexpire K 9000 fields 1 f7;hpttl K fields 2 f7 f8",
            "hset K " + words("f# #" + pad) + ";hmget K f0 f599",
            "rpush K " + words("#" + pad) + ";lrange K 0 -1",
            "sadd K " + words("#" + pad) + ";smismember K 0" + pad + " 599" + pad,
            "zadd K " + words("# #" + pad) + ";zrange K 0 -1 withscores",
            "xadd K 1-1 f v;xgroup|create create K g 0;xrange K - +")) {
      for (String key : List.of(key(source), key(target), database + key(source))) {
        TwoReplicas owner = group(map.slots().of(map.slotOf(bytes(key))));
        List<String> lines = List.of(writesAndRead.replace("K", key).split(";"));
        lines.forEach(line -> assertFalse(owner.write(line).startsWith("-"), line));
        owner.write("pexpire " + key + " 50000");
        reads.addAll(List.of(lines.getLast(), "pttl " + key));
      }
    }
    List<String> before = reads.stream().map(this::call).toList();

    change(NEXT);
    assertEquals(before, reads.stream().map(this::call).toList());
    assertEquals(0, group(source).machine.keys());
    assertEquals(24, group(target).machine.keys());

    change(PrefixRules.NONE);
    assertEquals(before, reads.stream().map(this::call).toList());
    assertEquals(16, group(source).machine.keys());
  }

  @Test
  void aSurveyFollowsKeysIntoAnotherDatabase() {
    String key = key(source);
    call("set " + key + " v");
    try (RuleSurvey survey = new RuleSurvey(group(source).machine.slots(), NEXT)) {
      assertTrue(survey.advance(Integer.MAX_VALUE));
      assertEquals("+OK", group(source).write("swapdb 0 5").strip());
      assertEquals(
          List.of(ByteBuffer.wrap(Database.named(5, bytes(key)))),
          survey.names().stream().map(ByteBuffer::wrap).toList());
    }
  }

  @Test
  void aFrozenGroupServesNothingAndAnAbortLeavesAllAsItWas() {
    String key = key(source);
    call("set " + key + " v");
    freeze(NEXT);
    byte[] transfer = export(source).byGroup().get(target);
    group(target).rules(new RuleStep.Piece(number(), source, 1, 0, true, transfer));
    assertEquals(TwoReplicas.MOVED, call("set " + key + " w"));
    assertEquals(TwoReplicas.MOVED, group(source).write("flushall"));

    map = MapChange.apply(map, new MapChange.RulesRefused(number(), "a test"));
    settle(1);
    settle(2);
    group(source).rules(new RuleStep.Freeze(number(), NEXT)); // from a leader with an outdated map
    assertEquals("$1 v", call("get " + key));
    assertEquals(0, group(target).machine.keys());
  }

  @Test
  void aGroupWithLocksServesCommandsButPreparesNothingUntilItCanFreeze() {
    TwoReplicas group = group(source);
    String key = key(source);
    group.write(PartCommand.prepare(1, 0, "set " + key + " v"));
    freeze(NEXT);
    group.restore();
    assertEquals("+OK", call("set " + key(source) + " w"));
    assertEquals("MOVED", group.write(PartCommand.prepare(2, 0, "set " + key(source) + " v")));

    group.write(PartCommand.commit(1));
    group.rules(new RuleStep.Freeze(number(), NEXT));
    assertEquals(TwoReplicas.MOVED, call("get " + key));
    copy();
    settle(1);
    settle(2);
    assertEquals("$1 v", call("get " + key));
  }

  @Test
  void whatWasRoutedByTheOldRulesIsRedirected() {
    String key = key(source);
    change(NEXT);
    assertEquals("MOVED", group(source).write(PartCommand.prepare(1, 0, "set " + key + " v")));
    groups.forEach(group -> group.epoch = 1);
    assertEquals(TwoReplicas.MOVED, group(source).write("set " + key + " v"));
    assertEquals(TwoReplicas.MOVED, group(source).read("get " + key));
    assertEquals(TwoReplicas.MOVED, group(target).write("set " + key + " v"));
  }

  @Test
  void aLaterAttemptReplacesAPartialTransferButNoCompleteOne() {
    String key = key(source);
    call("set " + key + " v");
    freeze(NEXT);
    group(target).rules(new RuleStep.Piece(number(), source, 0, 0, false, new byte[] {1}));
    copy();
    group(target).rules(new RuleStep.Piece(number(), source, 2, 0, false, new byte[] {1}));
    settle(1);
    settle(2);
    assertEquals("$1 v", call("get " + key));
  }

  @Test
  void aKeyThatHadExpiredAtItsSourceStaysExpired() {
    String key = key(source);
    call("set " + key + " v px 1000");
    group(source).now += 2_000;
    change(NEXT);
    assertEquals("$-1", call("get " + key));
  }

  @Test
  void aSurveyKnowsTheKeysThatAreWrittenAndRemovedAfterItsScan() {
    String removed = key(source);
    String added = key(source);
    call("set " + removed + " v");
    group(source).write("set other v");
    try (RuleSurvey survey = new RuleSurvey(group(source).machine.slots(), NEXT)) {
      assertTrue(survey.advance(Integer.MAX_VALUE));
      group(source).write("rename " + removed + " " + added);
      assertEquals(
          List.of(added),
          survey.names().stream().map(name -> new String(name, StandardCharsets.UTF_8)).toList());
    }
  }

  @Test
  void tooMuchDataIsNotExported() {
    call("setrange " + key(source) + " " + RuleChange.BYTES_MAX + " x");
    map = MapChange.apply(map, new MapChange.RulesRequested(0, NEXT));
    RuleTransfer.Export export = export(source);
    assertTrue(export.byGroup().isEmpty());
    assertTrue(export.bytes() > RuleChange.BYTES_MAX);
  }

  @Test
  void aRecoveryCompletesAChangeThatOneGroupHasSwitchedTo() {
    ClusterMap outdated = map;
    call("set " + key(source) + " v");
    freeze(NEXT);
    copy();
    settle(source);

    List<OfflineReplica> replicas =
        groups.stream().map(group -> new OfflineReplica(group.machine)).toList();
    RecoveryPlan plan =
        new RecoveryPlan(
            outdated,
            IntStream.of(1, 2)
                .mapToObj(id -> SurvivingGroup.of(id, 1, replicas.get(id - 1), voter -> true))
                .toList());
    long keys = 0;
    for (int id = 1; id <= 2; id++) {
      replicas.get(id - 1).commit(plan.rules());
      keys +=
          replicas
              .get(id - 1)
              .export(plan.slots(id), new RdbWriter((bytes, at, count) -> {}, RdbTarget.DEFAULT));
    }
    assertEquals(1, keys);
  }
}
