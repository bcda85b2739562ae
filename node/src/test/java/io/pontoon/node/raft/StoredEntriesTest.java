package io.pontoon.node.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.node.raft.config.GroupConfig;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Leader 1 and follower 2 of a group whose third voter is down. The leader's log is on disk. */
final class StoredEntriesTest {
  private static final GroupConfig GROUP = GroupConfig.of(1, 2, 3);
  private static final int STORED = 200;

  private final List<Entry> disk = entries(1, STORED, 5);
  private final List<Ready.Transfer> transfers = new ArrayList<>();
  private final List<Entry> appliedByFollower = new ArrayList<>();
  private final ArrayDeque<Message> network = new ArrayDeque<>();
  private Predicate<Message> isLost = message -> false;
  private boolean readable = true;
  private RaftCore leader;
  private RaftCore follower;
  private long now;

  private static List<Entry> entries(long first, long last, long term) {
    return LongStream.rangeClosed(first, last)
        .mapToObj(index -> new Entry(term, index, Entry.Kind.COMMANDS, new byte[100]))
        .toList();
  }

  private static RaftCore core(int self, Ready.Snapshot snapshot, List<Entry> log) {
    RaftConfig config =
        new RaftConfig(self, 10, 2, 500, 4, 2_000, 1 << 20, 10, 0, 0, false, 0, 0, self);
    return new RaftCore(config, RestoredState.of(new HardState(5, 0), snapshot, log));
  }

  private void start(List<Entry> ofFollower, long storedAfter) {
    leader = core(1, new Ready.Snapshot(STORED, 5, GROUP), List.of());
    leader.storedAfter(storedAfter, storedAfter == 0 ? 0 : 5);
    follower = core(2, Ready.Snapshot.none(GROUP), ofFollower);
  }

  private void run() {
    for (int tick = 0; tick < 100 && transfers.isEmpty(); tick++) {
      step(leader, new Input.Tick());
      while (!network.isEmpty()) {
        Message message = network.remove();
        if (message.to() != 3 && !isLost.test(message)) {
          step(message.to() == 1 ? leader : follower, new Input.Received(message));
        }
      }
    }
  }

  private void step(RaftCore core, Input input) {
    core.step(++now, input);
    while (core.hasReady()) {
      Ready ready = core.takeReady();
      network.addAll(ready.send());
      network.addAll(ready.persist().thenSend());
      transfers.addAll(ready.transfers());
      if (core == follower) {
        appliedByFollower.addAll(ready.committed());
      }
      if (ready.persist().number() != 0) {
        core.step(now, new Input.Persisted(ready.persist().number()));
      }
      for (Ready.Fetch fetch : ready.fetches()) {
        int last = (int) Math.min(fetch.last(), fetch.first() + fetch.bytes() / 200);
        List<Entry> read = readable ? disk.subList((int) fetch.first() - 1, last) : List.of();
        core.step(now, new Input.Fetched(fetch, read));
      }
    }
  }

  private void assertCaughtUpWithoutSnapshot() {
    assertEquals(List.of(), transfers);
    assertEquals(STORED + 1, appliedByFollower.size());
    assertEquals(disk, appliedByFollower.subList(0, STORED));
  }

  @Test
  void aFollowerCatchesUpFromDisk() {
    start(disk.subList(0, 20), 0);
    run();
    assertCaughtUpWithoutSnapshot();
  }

  @Test
  void aConflictingTailIsReplacedFromDisk() {
    start(entries(1, 50, 4), 0);
    run();
    assertCaughtUpWithoutSnapshot();
  }

  @Test
  void lostAppendsAreSentAgain() {
    start(List.of(), 0);
    int[] appends = {0};
    isLost =
        message ->
            message instanceof Message.Append append
                && !append.entries().isEmpty()
                && appends[0]++ % 20 < 5;
    run();
    assertCaughtUpWithoutSnapshot();
  }

  @Test
  void anUnreadableLogIsReplacedByASnapshot() {
    start(List.of(), 0);
    readable = false;
    run();
    assertEquals(List.of(new Ready.Transfer(2, 1)), transfers);
  }

  @Test
  void aFollowerContinuesFromDiskAfterASnapshotThatIsNewerThanRequested() {
    start(List.of(), 50);
    run();
    assertEquals(List.of(new Ready.Transfer(2, 50)), transfers);

    transfers.clear();
    leader.storedAfter(80, 5);
    step(leader, new Input.TransferEnded(2, true, 80));
    long term = leader.status().term();
    step(follower, new Input.Received(new Message.InstallSnapshot(1, 2, term, 80, 5, GROUP)));
    run();

    assertTrue(transfers.isEmpty());
    assertEquals(disk.subList(80, STORED), appliedByFollower.subList(0, STORED - 80));
  }
}
