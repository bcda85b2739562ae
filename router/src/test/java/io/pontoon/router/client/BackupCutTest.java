package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupReply.Status;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.protocol.BackupRequest.Kind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.transaction.backup.BackupCut;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two groups that answer as the test says, and a client that takes a backup. */
@Tag("integration")
class BackupCutTest {
  private static final byte[] NOTHING = {};
  private static final String BEGIN = "BACKUP BEGIN\r\n";

  private final RouterWorld world = new RouterWorld(RouterConfig.defaults(), 2);
  private final FrontClient client = world.client();

  /** What both groups have heard, in order. */
  private final List<String> heard = new ArrayList<>();

  /** What is answered, by group and what is asked, in place of the usual. */
  private final Map<String, String> answers = new TreeMap<>();

  private Status taking = Status.DONE;
  private Status pausing = Status.DONE;

  BackupCutTest() {
    world.internal(this::answer);
    world.backups(this::answer);
  }

  private byte[] answer(int group, String name, Args args) {
    boolean waits = name.equals("prepare") && PartHeader.read(args).has(PartHeader.WAITS);
    heard.add(name + " " + group + (waits ? " waits" : ""));
    String usual =
        name.equals("prepare") ? "*0\r\n" : name.equals("release") ? ":1\r\n" : "+OK\r\n";
    String reply = answers.getOrDefault(name + " " + group, usual);
    return reply.isEmpty() ? null : reply.getBytes(StandardCharsets.ISO_8859_1);
  }

  private BackupReply answer(BackupRequest request) {
    heard.add(request.kind().name().toLowerCase(java.util.Locale.ROOT) + " " + request.group());
    byte[] bytes =
        request.kind() == Kind.TAKE && taking == Status.DONE
            ? MessageCodec.encode(part(request.group(), request.group() == 1, false))
            : NOTHING;
    Status status =
        switch (request.kind()) {
          case TAKE -> taking;
          case PAUSE_MOVES -> pausing;
          default -> Status.DONE;
        };
    return new BackupReply(request.id(), status, status == Status.REFUSED ? "full" : "", bytes);
  }

  /** With all slots held or frozen, or none. */
  private static BackupPart part(int group, boolean holds, boolean freezes) {
    BitSet all = new BitSet();
    all.set(0, Slots.COUNT);
    return new BackupPart(
        group,
        1,
        7,
        1,
        0,
        0,
        0,
        holds ? all.toByteArray() : NOTHING,
        freezes ? all.toByteArray() : NOTHING);
  }

  @Test
  void allKeysAreHeldBeforeTheFirstSnapshotAndUntilTheLast() {
    String reply = client.send(BEGIN).replies();
    assertTrue(reply.startsWith("*5|$32|"), reply);
    assertEquals(
        List.of(
            "pause_moves 1",
            "pause_moves 2",
            "prepare 1",
            "prepare 2 waits",
            "take 1",
            "take 2",
            "release 1",
            "release 2",
            "abort 1",
            "abort 2"),
        heard);
  }

  @Test
  void whoIsRefusedForALockAsksOneAfterTheOther() {
    answers.put("prepare 1", new String(Refusal.LOCKED.reply(), StandardCharsets.ISO_8859_1));
    client.send(BEGIN);
    assertEquals("abort 2", heard.getLast());
    heard.clear();
    answers.clear();
    world.passMillis(1);
    assertEquals(List.of("prepare 1 waits", "prepare 2 waits", "take 1"), heard.subList(0, 3));
    assertTrue(client.replies().startsWith("*5|"));
  }

  /** Its keys may have changed before another group's snapshot. */
  @Test
  void aGroupThatHasNotKeptItsKeysMakesItBeginAgain() {
    answers.put("release 2", ":0\r\n");
    client.send(BEGIN);
    assertEquals("", client.replies());
    assertTrue(heard.containsAll(List.of("abort 1", "abort 2", "end 1", "end 2")), heard + "");
    answers.clear();
    world.passMillis(1);
    assertTrue(client.replies().startsWith("*5|"));
  }

  @Test
  void keysAreNotHeldForLong() {
    taking = Status.LATER;
    client.send(BEGIN);
    // The limit is one second, and 2 ms for each of the two groups.
    world.passMillis(1_003);
    assertEquals("take 2", heard.getLast());
    world.passMillis(2);
    assertEquals("abort 2", heard.getLast());
    world.passMillis(30_000);
    String reply = client.replies();
    assertTrue(reply.startsWith("-BUSY no backup: groups [1, 2] did not answer in time"), reply);
    assertEquals("abort 2", heard.getLast());
  }

  @Test
  void noKeysAreHeldWhileASlotIsBeingHandedOver() {
    pausing = Status.LATER;
    client.send(BEGIN);
    world.passMillis(3_000);
    assertEquals(Set.of("pause_moves 1", "pause_moves 2"), Set.copyOf(heard));
    assertEquals("", client.replies());
    pausing = Status.DONE;
    world.passMillis(50);
    assertTrue(client.replies().startsWith("*5|"));
  }

  @Test
  void aRefusalBecauseSlotsMoveIsRetriedForAMinute() {
    answers.put("prepare 1", new String(Refusal.MOVED.reply(), StandardCharsets.ISO_8859_1));
    client.send(BEGIN);
    world.passMillis(59_000);
    assertEquals("", client.replies());
    world.passMillis(2_000);
    assertEquals("-TRYAGAIN no backup: slots are migrating|", client.replies());
  }

  @Test
  void aDiskWithoutRoomIsAnErrorAtOnceAndNothingIsHeld() {
    taking = Status.REFUSED;
    assertEquals("-ERR no backup: full|", client.send(BEGIN).replies());
    assertTrue(heard.containsAll(List.of("abort 1", "abort 2")), heard + "");
  }

  @Test
  void noKeysAreHeldWhileAGroupDoesNotAnswer() {
    world.answering(false);
    client.send(BEGIN);
    world.pass(10);
    String reply = client.replies();
    assertTrue(reply.startsWith("-CLUSTERDOWN no backup without group 1: "), reply);
    assertEquals(List.of(), heard);
  }

  @Test
  void aSlotBetweenTwoGroupsIsTakenFromWhoGivesItAway() {
    List<BackupPart> found =
        BackupCut.withSlots(List.of(part(1, false, true), part(2, false, false)));
    assertEquals(Slots.COUNT, BitSet.valueOf(found.get(0).held()).cardinality());
    assertEquals(0, found.get(1).held().length);
    found = BackupCut.withSlots(List.of(part(1, false, true), part(2, true, false)));
    assertEquals(0, found.get(0).held().length, "it has arrived");
    assertEquals(Slots.COUNT, BitSet.valueOf(found.get(1).held()).cardinality());
    assertNull(BackupCut.withSlots(List.of(part(1, false, false), part(2, false, false))));
  }

  /** Its second reply would go to whichever client had the pooled place of the first by then. */
  @Test
  void aBackupThatHasFailedIsNotTakenWhenAnotherGroupAnswersAfterAll() {
    world.sizesAreInternal();
    answers.put("dbsize 1", "");
    answers.put(
        "dbsize 2", new String(new Signal.LockWait(9).reply(), StandardCharsets.ISO_8859_1));
    answers.put("unblock 2", ":0\r\n");
    client.send(BEGIN);
    world.pass(10);
    assertTrue(client.replies().startsWith("-CLUSTERDOWN no backup without group 1: "));
    assertTrue(heard.contains("unblock 2"), heard::toString);
    assertFalse(heard.contains("prepare 1"), heard::toString);
  }
}
