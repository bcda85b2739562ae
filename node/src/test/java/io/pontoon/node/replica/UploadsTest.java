package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.command.wire.UploadHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Limits;
import io.pontoon.node.command.SizeLimits;
import io.pontoon.node.command.Store;
import io.pontoon.node.command.Uploads;
import io.pontoon.node.replica.batch.LongReplies;
import io.pontoon.node.replica.machine.KeyspaceSnapshot;
import io.pontoon.node.replica.machine.StateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands and replies that are sent in pieces, and the limits of both. */
final class UploadsTest {
  private static final CommandTable TABLE = CommandTable.standard();
  private static final SizeLimits SMALL = new SizeLimits(512 << 20, 66 << 20, 10_000, 50_000);
  private static final String VALUE = "v".repeat(1_000);

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  private String piece(long id, byte[] command, int from, int to) {
    Args args = new Args();
    CommandCodec.readArgs(command, 0, command.length, args);
    byte[] header = new byte[UploadHeader.BYTES];
    new UploadHeader(id, command.length, args.count(), from).write(header);
    byte[] bytes = Arrays.copyOfRange(command, from, to);
    return group.write(PartCommand.encode(TABLE.internal("upload"), header, bytes));
  }

  private String run(long id) {
    byte[] name = ByteBuffer.allocate(Long.BYTES).putLong(id).array();
    byte[] epoch = ByteBuffer.allocate(Long.BYTES).putLong(group.epoch).array();
    return group.write(PartCommand.encode(TABLE.internal("run_upload"), name, epoch));
  }

  private String upload(long id, byte[] command) {
    String stored = piece(id, command, 0, command.length);
    return stored.startsWith("-") ? stored : run(id);
  }

  private String upload(String line) {
    return upload(7, CommandLine.encode(line));
  }

  @Test
  void piecesCountOnceAndInOrderAlsoAcrossASnapshot() {
    group.limit(SMALL);
    byte[] command = CommandLine.encode("RPUSH l a " + VALUE);
    assertEquals(":-1", piece(1, command, 100, 200));
    assertEquals(":100", piece(1, command, 0, 100));
    assertEquals(":100", piece(1, command, 0, 100));
    assertEquals(":100", piece(1, command, 200, 300));
    assertTrue(run(1).startsWith("-TRYAGAIN"));
    group.restore();
    assertEquals(":" + command.length, piece(1, command, 100, command.length));
    assertEquals(":0", group.read("LLEN l"));
    assertEquals(":2", run(1));
    assertEquals("$1000 " + VALUE, group.read("LINDEX l 1"));
    assertEquals(0, group.machine.uploadedBytes());
  }

  @Test
  void aPreparedPartAndAWaitingCommandKeepTheirUploads() {
    group.limit(SMALL);
    assertEquals("*1 :1", upload(1, PartCommand.prepare(5, 0, "RPUSH l " + VALUE)));
    assertEquals(TwoReplicas.WAITS, upload(2, CommandLine.encode("RPUSH l x " + VALUE)));
    group.now += 2 * Uploads.IDLE_MILLIS;
    group.write("SET other 1");
    group.restore();
    assertEquals("+OK", group.write(PartCommand.commit(5)));
    assertEquals(":3", group.late().getLast());
    assertEquals(0, group.machine.uploadedBytes());

    assertEquals("*1 :4", upload(3, PartCommand.prepare(6, 0, "RPUSH l " + VALUE)));
    group.write(PartCommand.abort(6));
    assertEquals(":3", group.read("LLEN l"));
    assertEquals(0, group.machine.uploadedBytes());
  }

  @Test
  void refusalsNameTheirLimitAndASetNeedsNoHeap() {
    group.limit(SMALL);
    assertTrue(upload("RPUSH l " + VALUE.repeat(11)).matches("-OOM .*-Xmx.*"));
    assertTrue(upload("RPUSH l " + VALUE.repeat(4)).matches("-OOM .*-Xmx.*"));
    assertTrue(upload("SET k " + VALUE.repeat(51)).matches("-OOM .*memory.max.*"));
    assertEquals("+OK", upload("SET k " + VALUE.repeat(40) + " PX 500"));
    assertEquals("$40000 " + VALUE.repeat(40), group.read("GET k"));
    assertEquals(":500", group.read("PTTL k"));
    assertEquals(":0", group.read("EXISTS l"));

    byte[] half = CommandLine.encode("SET k " + VALUE.repeat(30));
    assertEquals(":10", piece(1, half, 0, 10));
    assertTrue(piece(2, half, 0, 10).matches("-BUSY .*memory.max.*"));
    group.now += Uploads.IDLE_MILLIS;
    assertTrue(group.machine.isDue(group.now));
    group.write("DEL k");
    assertEquals(0, group.machine.uploadedBytes());
  }

  @Test
  void aDamagedCommandIsAnErrorOnAllReplicas() {
    group.limit(SMALL);
    byte[] nested = PartCommand.encode(TABLE.internal("exec"), new byte[3], new byte[1]);
    assertTrue(upload(1, nested).startsWith("-ERR a large command has arrived damaged"));
    assertEquals(0, group.machine.uploadedBytes());
  }

  @Test
  void aLogWithoutLimitsKeepsTheOldOnes() {
    try (TwoReplicas old = new TwoReplicas(new Limits(1_000, 1_000, 2_000))) {
      assertTrue(old.write("SETRANGE k 5000 x").startsWith("-ERR string exceeds"));
      old.limit(SMALL);
      old.restore();
      assertEquals(":5001", old.write("SETRANGE k 5000 x"));
    }
  }

  @Test
  void aLongReplyIsHeldForItsRouterAndNotKeptInTheSession() {
    group.limit(SMALL);
    int length = 33 << 20;
    assertEquals(":" + length, group.write("SETRANGE k " + (length - 1) + " x"));
    group.write("RENAME k l");
    byte[] marker = group.writeRaw(CommandLine.encode("GETDEL l"));
    Signal.InPieces reply = (Signal.InPieces) Signal.of(marker);
    assertEquals(("$" + length).length() + length + 4, reply.length());
    assertEquals("$" + length + "\r\n\0", fetch(reply, 0, 12));
    assertEquals("\0x\r\n", fetch(reply, reply.length() - 4, 4));
    assertEquals("\n", fetch(reply, reply.length() - 1, 1));
    assertTrue(group.machine.usedBytes() < length);
  }

  @Test
  void aSnapshotKeepsAnUploadThatHasBecomeAValueMeanwhile() {
    group.limit(SizeLimits.of(1 << 30, 0));
    int length = 2 << 20;
    group.write("SWAPDB 0 1");
    assertEquals("+OK", upload("SET k " + "o".repeat(length)));
    byte[] command = CommandLine.encode("SET k " + "a".repeat(length) + " EX 9");
    piece(1, command, 0, command.length);
    List<byte[]> expected = uploadBlocks(group.machine.snapshot());
    StateMachine.SnapshotSource source = group.machine.snapshot();

    assertEquals("+OK", run(1));
    assertEquals("$2 aa", group.read("GETRANGE k 0 1"));
    group.write("SETRANGE k 9000 b");
    group.write("APPEND k c");
    assertEquals("$2 ac", group.read("GETRANGE k -2 -1"));
    group.write("DEL k");
    group.machine.tidy();

    assertArrayEquals(expected.toArray(), uploadBlocks(source).toArray());
  }

  private static List<byte[]> uploadBlocks(StateMachine.SnapshotSource source) {
    List<byte[]> blocks = new ArrayList<>();
    for (byte[] block = source.next(); block != null; block = source.next()) {
      if (block[0] == KeyspaceSnapshot.UPLOAD) {
        blocks.add(block);
      }
    }
    return blocks;
  }

  private String fetch(Signal.InPieces reply, int at, int count) {
    StringBuilder text = new StringBuilder();
    LongReplies.Held held = group.machine.longReplies().find(reply.id());
    held.writeTo(at, count, view -> text.append(StandardCharsets.ISO_8859_1.decode(view)));
    return text.toString();
  }

  @Test
  void aValueThatWasStoredInPlaceCanGrowAndChangeWhileItsOldFormIsFetched() {
    group.limit(SizeLimits.of(1 << 30, 0));
    int length = 33 << 20;
    assertEquals("+OK", upload("SETEX k 9 " + "a".repeat(2 << 20)));
    assertEquals(":" + length, group.write("SETRANGE k " + (length - 1) + " z"));
    assertEquals("$2 a\0", group.read("GETRANGE k 2097151 2097152"));
    Signal.InPieces reply =
        (Signal.InPieces) Signal.of(group.writeRaw(CommandLine.encode("GETEX k PERSIST")));
    group.write("SETRANGE k 0 b");
    group.write("APPEND k c");
    assertEquals("$1 b", group.read("GETRANGE k 0 0"));
    group.write("FLUSHALL");
    group.machine.tidy();
    assertEquals("\r\naa", fetch(reply, 9, 4));
    assertEquals("z\r\n", fetch(reply, reply.length() - 3, 3));
  }

  private static byte[] restoreOfDocument() {
    try (Store store = new Store()) {
      store.run("JSON.SET", "d", "$", "[1]");
      byte[] reply = store.runRaw(PartCommand.bytes("DUMP"), PartCommand.bytes("d"));
      int from = new String(reply, StandardCharsets.ISO_8859_1).indexOf('\n') + 1;
      byte[] payload = Arrays.copyOfRange(reply, from, reply.length - 2);
      return PartCommand.encode(
          TABLE.find("restore"), PartCommand.bytes("d"), PartCommand.bytes("0"), payload);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anUploadedPartCommitsWithTheTypesThatItWasTriedWith(boolean triedAtVersion8) {
    group.limit(SMALL);
    group.atVersion8(triedAtVersion8);
    String replies = upload(1, PartCommand.prepareAll(5, 0, "SET k v", restoreOfDocument()));
    assertTrue(
        replies.startsWith(triedAtVersion8 ? "*2 +OK +OK" : "*2 +OK -ERR Bad data format"),
        replies);

    group.atVersion8(!triedAtVersion8);
    assertEquals("+OK", group.write(PartCommand.commit(5)));

    assertEquals(triedAtVersion8 ? ":1" : ":0", group.read("EXISTS d"));
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 9})
  void anUploadedPartCommitsWithTheOptionsThatItWasTriedWith(int version) {
    group.limit(SMALL);
    group.clusterVersion(version);
    byte[] set = CommandLine.encode("JSON.SET d $ [1] FPHA FP16");
    upload(1, PartCommand.prepareAll(5, 0, "SET k v", set));

    group.clusterVersion(9);
    assertEquals("+OK", group.write(PartCommand.commit(5)));

    assertEquals(version == 9 ? ":1" : ":0", group.read("EXISTS d"));
  }
}
