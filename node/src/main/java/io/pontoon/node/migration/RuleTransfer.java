package io.pontoon.node.migration;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.node.message.Mailboxes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.staging.MovedValues;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The keys that one group gives to another, or to itself, in a change of the prefix rules. The
 * encoding is durable:
 *
 * <pre>
 * the source's time | mailboxes, see {@link Mailboxes#handOver} | names to remove | names and values
 * </pre>
 *
 * Only a group's transfer to itself names keys to remove: all of its keys that change their slot.
 * So replicas need not scan their keyspace when they switch.
 */
@NullMarked
public final class RuleTransfer {
  /** Passed to {@link Mailboxes} to say that keys move, but the channels' slot does not. */
  private static final int NO_SLOT = Slots.COUNT;

  /**
   * A frozen group's transfers.
   *
   * @param byGroup encoded, by destination; empty if they would exceed the limits of a change
   */
  public record Export(SortedMap<Integer, byte[]> byGroup, long keys, long bytes) {}

  private final int source;
  private final long stamp;
  private final byte[] mailboxes;
  private final byte[] leaving;
  private final ByteReader arriving;

  RuleTransfer(int source, ByteWriter encoded) {
    this.source = source;
    arriving = new ByteReader(encoded.array(), 0, encoded.length());
    stamp = arriving.nextLong();
    mailboxes = arriving.nextSized();
    leaving = arriving.nextSized();
  }

  /**
   * Encodes the transfers of a group that is frozen for the map's change.
   *
   * @param names of all its keys that change their slot
   * @param stamp the group's time
   */
  public static Export export(
      SlotStateMachine slots, int group, List<byte[]> names, ClusterMap map, long stamp) {
    Keyspace keyspace = slots.keyspace();
    MovedValues values = new MovedValues(keyspace);
    ByteWriter leaving = new ByteWriter(256);
    names.forEach(name -> leaving.putSized(name, 0, name.length));
    TreeMap<Integer, ByteWriter> transfers = new TreeMap<>();
    if (!names.isEmpty()) {
      transfers.put(group, begin(stamp, new byte[0], leaving.toBytes()));
    }
    long bytes = 0;
    for (byte[] name : names) {
      ByteWriter to =
          transfers.computeIfAbsent(
              map.slots().of(map.rules().change().next().slot(name)),
              other -> begin(stamp, slots.mailboxes().handOver(NO_SLOT), new byte[0]));
      int before = to.length();
      to.putSized(name, 0, name.length);
      long entry = keyspace.find(name, 0, name.length, Long.MIN_VALUE);
      boolean fits = values.write(entry, (int) (RuleChange.BYTES_MAX - bytes), to);
      bytes += to.length() - before;
      if (!fits || bytes > RuleChange.BYTES_MAX) {
        return new Export(new TreeMap<>(), names.size(), RuleChange.BYTES_MAX + 1L);
      }
    }
    TreeMap<Integer, byte[]> byGroup = new TreeMap<>();
    transfers.forEach((destination, to) -> byGroup.put(destination, to.toBytes()));
    return new Export(byGroup, names.size(), bytes);
  }

  private static ByteWriter begin(long stamp, byte[] mailboxes, byte[] leaving) {
    ByteWriter to = new ByteWriter(1024);
    to.putLong(stamp);
    to.putSized(mailboxes, 0, mailboxes.length);
    to.putSized(leaving, 0, leaving.length);
    return to;
  }

  /**
   * Removes the keys that change their slot. Call it while the keyspace still has the old rules.
   */
  void removeLeaving(Keyspace keyspace) {
    for (ByteReader names = new ByteReader(leaving, 0, leaving.length); names.hasMore(); ) {
      int length = names.nextLength();
      keyspace.remove(leaving, names.skip(length), length);
    }
  }

  /**
   * Stores the arriving keys. Call it once, after the keyspace has the new rules. Returns the
   * source's time, because keys that had expired there must not reappear here.
   */
  long storeArriving(Keyspace keyspace, Mailboxes into, long now, long seed) {
    into.takeOver(NO_SLOT, source, mailboxes, now);
    MovedValues values = new MovedValues(keyspace);
    SplittableRandom random = new SplittableRandom(seed + source);
    while (arriving.hasMore()) {
      values.put(arriving.nextSized(), arriving, random::nextLong);
    }
    return stamp;
  }
}
