package io.pontoon.node.migration;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.node.message.Mailboxes;
import io.pontoon.node.store.Keyspace;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The prefix rules of one group, and its state during a change of the rules. It is replicated, and
 * only the log changes it.
 *
 * <p>A group starts without rules, and its leader logs the map's rules before the first command or
 * slot. For a change, the group freezes and collects the other groups' transfers outside its
 * keyspace. Its keys stay untouched until one entry switches rules and keys together.
 */
@NullMarked
public final class GroupRules {
  /** The pieces received so far of the transfer from one group. */
  private static final class Received {
    private final ByteWriter bytes = new ByteWriter(256);
    private final long attempt;
    private int next;
    private boolean complete;

    private Received(long attempt) {
      this.attempt = attempt;
    }
  }

  /** Snapshots depend on the order of these constants. */
  private enum State {
    SERVING,
    /** No key is served and none is locked. */
    FROZEN,
    /**
     * Keys are served, but no new transaction is prepared, so that the group can wait for its locks
     * to be released.
     */
    DRAINING
  }

  /** The states in the order of the indexes that snapshots store for them. */
  private static final List<State> STORED_STATES =
      List.of(State.SERVING, State.FROZEN, State.DRAINING);

  private final Keyspace keyspace;
  private final SlotOwnership table;
  private final Mailboxes mailboxes;

  /** The incoming transfers by source group; empty while the group is serving. */
  private final TreeMap<Integer, Received> received = new TreeMap<>();

  private long revision;

  /**
   * The number of the latest rule change that the group has taken part in, or whose outcome it has
   * applied.
   */
  private long latest;

  private State state = State.SERVING;

  /** The map's slots epoch at the time when the group last switched to new rules. */
  private long epoch;

  GroupRules(Keyspace keyspace, SlotOwnership table, Mailboxes mailboxes) {
    this.keyspace = keyspace;
    this.table = table;
    this.mailboxes = mailboxes;
  }

  /** The revision of the keyspace's rules. */
  public long revision() {
    return revision;
  }

  /**
   * Whether the group may still freeze for this rule change: it is not frozen for it yet, and has
   * not applied its outcome.
   */
  public boolean mayFreeze(long number) {
    return number > latest || (number == latest && isDraining());
  }

  /**
   * Whether the group is waiting for its locks to be released before it freezes. It prepares no new
   * transactions.
   */
  public boolean isDraining() {
    return state == State.DRAINING;
  }

  /**
   * Whether the group is draining or frozen for this rule change, and so accepts the keys that
   * other groups send for it.
   */
  public boolean takesPartIn(long number) {
    return state != State.SERVING && latest == number;
  }

  public boolean isFrozenFor(long number) {
    return state == State.FROZEN && latest == number;
  }

  /**
   * Whether the cluster map has new rules, or the outcome of a rule change, that this group has not
   * applied yet.
   */
  public boolean isBehind(ClusterMap map) {
    return revision < map.rules().revision()
        || (state != State.SERVING && latest <= map.rules().decided());
  }

  /**
   * Builds the reply of {@code group} that tells how much of the transfer from group {@code from}
   * has arrived.
   */
  public RuleReply progress(long number, int from, int group, int leader) {
    Received transfer = takesPartIn(number) ? received.get(from) : null;
    return transfer == null
        ? new RuleReply(number, group, leader, 0, 0, false)
        : new RuleReply(number, group, leader, transfer.attempt, transfer.next, transfer.complete);
  }

  /** The approximate heap size in bytes. */
  public long bytes() {
    return received.isEmpty()
        ? 0
        : received.values().stream().mapToLong(each -> each.bytes.length()).sum();
  }

  /**
   * Applies a step of the log. Returns the group's time afterwards, which is at least {@code now},
   * and at least the time of each group whose keys have arrived.
   *
   * @param hasLocks whether any transaction holds or awaits a key
   */
  public long apply(RuleStep step, boolean hasLocks, long now, long seed) {
    long time = now;
    switch (step) {
      case RuleStep.Freeze freeze -> {
        if (freeze.number() > latest) {
          received.clear();
        }
        if (mayFreeze(freeze.number())) {
          latest = freeze.number();
          state = hasLocks ? State.DRAINING : State.FROZEN;
        }
      }
      case RuleStep.Piece piece -> receive(piece);
      case RuleStep.Settle settle -> time = settle(settle, now, seed);
    }
    table.followRules(state == State.FROZEN, epoch);
    return time;
  }

  /**
   * Stores a piece of a transfer. A transfer that is already complete is never replaced. Its source
   * group may have reported it as complete, so the rule change may be committed at any moment.
   */
  private void receive(RuleStep.Piece piece) {
    Received transfer = received.get(piece.from());
    if (!takesPartIn(piece.number()) || (transfer != null && transfer.complete)) {
      return;
    }
    if (piece.index() == 0 && (transfer == null || piece.attempt() > transfer.attempt)) {
      transfer = new Received(piece.attempt());
      received.put(piece.from(), transfer);
    }
    if (transfer != null && piece.attempt() == transfer.attempt && piece.index() == transfer.next) {
      append(transfer, piece.bytes());
      transfer.next++;
      transfer.complete = piece.last();
    }
  }

  private static void append(Received transfer, byte[] bytes) {
    int at = transfer.bytes.extend(bytes.length);
    System.arraycopy(bytes, 0, transfer.bytes.array(), at, bytes.length);
  }

  private long settle(RuleStep.Settle settle, long now, long seed) {
    long time = now;
    if (settle.revision() > revision && isFrozenFor(settle.revision())) {
      time = switchTo(settle, now, seed);
    } else if (settle.revision() > revision && keyspace.size() == 0 && table.incoming().isEmpty()) {
      revision = settle.revision();
      keyspace.rules(settle.rules());
    }
    if (settle.decided() >= latest) {
      latest = settle.decided();
      state = State.SERVING;
      received.clear();
    }
    return time;
  }

  private long switchTo(RuleStep.Settle settle, long now, long seed) {
    List<RuleTransfer> transfers =
        received.entrySet().stream()
            .filter(each -> each.getValue().complete)
            .map(each -> new RuleTransfer(each.getKey(), each.getValue().bytes))
            .toList();
    transfers.forEach(transfer -> transfer.removeLeaving(keyspace));
    revision = settle.revision();
    epoch = settle.epoch();
    keyspace.rules(settle.rules());
    table.restrictTo(BitSet.valueOf(settle.owned()), epoch);
    long time = now;
    for (RuleTransfer transfer : transfers) {
      time = Math.max(time, transfer.storeArriving(keyspace, mailboxes, now, seed));
    }
    return time;
  }

  /**
   * Encodes the state for snapshots and digests; empty if the group has never had rules or a
   * change.
   */
  public byte[] write() {
    if (revision == 0 && latest == 0) {
      return new byte[0];
    }
    ByteWriter to = new ByteWriter(64);
    byte[] rules = keyspace.rules().pack();
    to.putSized(rules, 0, rules.length);
    to.putVarint(revision);
    to.putVarint(latest);
    to.putVarint(epoch);
    to.putByte(STORED_STATES.indexOf(state));
    received.forEach((from, transfer) -> {
      to.putVarint(from);
      to.putVarint(transfer.attempt);
      to.putVarint(transfer.next);
      to.putByte(transfer.complete ? 1 : 0);
      to.putSized(transfer.bytes.array(), 0, transfer.bytes.length());
    });
    return to.toBytes();
  }

  /** Replaces the state by what {@link #write} wrote, before any key is loaded. */
  public void read(byte[] written) {
    ByteReader from = new ByteReader(written, 0, written.length);
    keyspace.rules(from.hasMore() ? new PrefixRules(from.nextSized()) : PrefixRules.NONE);
    revision = from.hasMore() ? from.nextVarint() : 0;
    latest = from.hasMore() ? from.nextVarint() : 0;
    epoch = from.hasMore() ? from.nextVarint() : 0;
    state = from.hasMore() ? STORED_STATES.get(from.nextByte()) : State.SERVING;
    received.clear();
    while (from.hasMore()) {
      int source = (int) from.nextVarint();
      Received transfer = new Received(from.nextVarint());
      transfer.next = (int) from.nextVarint();
      transfer.complete = from.nextByte() != 0;
      append(transfer, from.nextSized());
      received.put(source, transfer);
    }
    table.followRules(state == State.FROZEN, epoch);
  }

  /** The rules in what {@link #write} wrote. */
  public static PrefixRules rulesOf(byte[] written) {
    return written.length == 0
        ? PrefixRules.NONE
        : new PrefixRules(new ByteReader(written, 0, written.length).nextSized());
  }
}
