package io.pontoon.node.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.ring.Slots;
import io.pontoon.node.run.Reservations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests reservations at a leader that is briefly too busy to accept the batch for which the keys
 * were reserved.
 */
class RunOrderTest {
  private static final long RUNS = 5;
  private static final long OTHER = 6;

  private final List<String> replies = new ArrayList<>();
  private boolean isBusy;
  private boolean awaitsEviction;
  private LoneLeader leader;

  @BeforeEach
  void elect() throws IOException {
    leader =
        new LoneLeader(
            new QuietHost() {
              @Override
              public boolean admitsBatch(Replica replica, int bytes) {
                return !isBusy;
              }

              @Override
              public boolean awaitsMemory() {
                return awaitsEviction;
              }
            });
    leader.settle();
    reserve(1, "k");
    isBusy = true;
    set(RUNS, "run");
    isBusy = false;
    assertEquals(List.of("reserve OK", "run BUSY"), replies);
    replies.clear();
  }

  @AfterEach
  void free() {
    leader.close();
  }

  private void reserve(long seq, String... keys) {
    ReserveRequest request = new ReserveRequest();
    request.batch(RUNS, seq, false);
    for (String key : keys) {
      byte[] bytes = key.getBytes(StandardCharsets.US_ASCII);
      request.add(
          Slots.plain(bytes), KeyHashes.access(new CRC32C(), bytes, 0, bytes.length, true), false);
    }
    leader.send(
        ClientBatch.RESERVE,
        0,
        0,
        request.array(),
        request.length(),
        reply -> replies.add("reserve " + reply.status()));
  }

  private void set(long session, String value) {
    leader.command(
        session, 1, reply -> replies.add(value + " " + reply.status()), "set", "k", value);
    leader.settle();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusedBatchKeepsItsKeysThroughTheNextRound(boolean isCancelled) {
    reserve(2, "other");
    if (isCancelled) {
      reserve(2);
    }
    replies.clear();
    set(OTHER, "later");
    assertEquals(List.of(), replies);
    set(RUNS, "run");
    assertEquals(List.of("run OK", "later OK"), replies);
    reserve(2, "other");
    assertEquals("reserve " + Status.OK, replies.getLast());
  }

  /**
   * The reply to a batch is late, so the router resends the batch. By then, the router has reserved
   * the same key for its next batch. The resent batch must not wait for that reservation.
   */
  @Test
  void aRepeatedBatchDoesNotWaitForItsOwnSessionsReservation() {
    set(RUNS, "run");
    reserve(2, "k");
    replies.clear();

    set(OTHER, "later");
    set(RUNS, "run");
    leader.command(RUNS, 2, reply -> replies.add("next " + reply.status()), "set", "k", "next");
    leader.settle();

    assertEquals(List.of("run OK", "next OK", "later OK"), replies);
  }

  @Test
  void aBatchKeepsItsKeysForAsLongAsItIsRetried() {
    set(OTHER, "later");
    isBusy = true;
    for (int retry = 0; retry < 4; retry++) {
      leader.pass(Reservations.OPEN_NANOS / 2);
      set(RUNS, "run");
    }
    isBusy = false;
    replies.clear();

    set(RUNS, "run");

    assertEquals(List.of("run OK", "later OK"), replies);
  }

  @Test
  void aReservedBatchWaitsForEvictionOnlyWhileTheGroupKeepsItsSession() {
    awaitsEviction = true;
    set(RUNS, "run");
    set(OTHER, "plain");
    reserve(2, "k");
    leader.command(RUNS, 2, reply -> replies.add("next " + reply.status()), "set", "k", "next");
    leader.settle();
    assertEquals(List.of("run OK", "plain BUSY", "reserve OK", "next BUSY"), replies);
  }

  @Test
  void aSlowCommandRenewsAReservationOnce() {
    set(OTHER, "later");
    for (int pauses = 0; pauses < 2; pauses++) {
      assertEquals(List.of(), replies);
      leader.pause(2 * Reservations.OPEN_NANOS);
      leader.settle();
    }
    assertEquals(List.of("later OK"), replies);
  }

  @Test
  void theKeysAreFreeAgainIfTheBatchIsNotRetried() {
    set(OTHER, "later");
    assertTrue(replies.isEmpty());
    leader.pass(Reservations.OPEN_NANOS);
    leader.settle();
    assertEquals(List.of("later OK"), replies);
  }
}
