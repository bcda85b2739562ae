package io.pontoon.node.migration;

import io.pontoon.common.ring.PrefixRules;
import io.pontoon.common.topology.RuleChange;
import io.pontoon.node.store.Keyspace;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the keys whose slot would change under new prefix rules. It runs on a leader, scans the
 * keyspace incrementally while commands continue, and is notified of every key that is written
 * meanwhile. From the end of the scan until it is closed, it therefore knows all such keys.
 */
@NullMarked
public final class RuleSurvey implements AutoCloseable {
  /** The number of collected key names above which those of removed keys are pruned. */
  private static final int NAMES_MAX = 2 * RuleChange.KEYS_MAX;

  private static final long NAME_BYTES_MAX = 2L * RuleChange.BYTES_MAX;

  /** The size of a large value is estimated from this many pages. */
  private static final int SAMPLES = 16;

  private final SlotStateMachine slots;
  private final Keyspace keyspace;
  private final PrefixRules next;

  /**
   * The names of the keys found so far, with their stored database prefixes. Database numbers would
   * become outdated, because SWAPDB changes a key's database without a write that the survey could
   * see.
   */
  private final Set<ByteBuffer> names = new LinkedHashSet<>();

  private long nameBytes;
  private long cursor;
  private boolean scanned;
  private boolean overflowed;

  /**
   * Starts a survey for the rules {@code next}. The group must have no slots that are still
   * arriving or left over from a migration, because scans skip those.
   */
  public RuleSurvey(SlotStateMachine slots, PrefixRules next) {
    assert slots.isAtRest();
    this.slots = slots;
    this.keyspace = slots.keyspace();
    this.next = next;
    slots.survey((slot, entry) -> note(entry));
  }

  private void note(long entry) {
    if (overflowed || !keyspace.type(entry).isKey()) {
      return;
    }
    byte[] name = new byte[keyspace.keyLength(entry)];
    keyspace.readKey(entry, name, 0);
    if (keyspace.rules().slot(name) != next.slot(name)
        && names.add(ByteBuffer.wrap(keyspace.databases().storedName(name)))) {
      nameBytes += name.length;
    }
  }

  /** Scans about this many further keys. Returns whether the survey is complete. */
  public boolean advance(int keys) {
    if (!scanned && !overflowed && keys > 0) {
      cursor = keyspace.walk().scan(cursor, keys, this::note);
      scanned = cursor == 0;
    }
    if (!overflowed && (names.size() > NAMES_MAX || nameBytes > NAME_BYTES_MAX)) {
      dropRemoved();
      overflowed = names.size() > RuleChange.KEYS_MAX || nameBytes > RuleChange.BYTES_MAX;
    }
    return scanned || overflowed;
  }

  @SuppressWarnings("ByteBufferBackingArray") // each name wraps an entire array
  private byte[] visible(ByteBuffer stored) {
    return keyspace.databases().visibleName(stored.array());
  }

  private long find(ByteBuffer stored) {
    byte[] name = visible(stored);
    return keyspace.find(name, 0, name.length, Long.MIN_VALUE);
  }

  private void dropRemoved() {
    names.removeIf(name -> find(name) == Keyspace.ABSENT);
    nameBytes = names.stream().mapToLong(ByteBuffer::limit).sum();
  }

  /** Whether the survey gave up, because it found more keys than a change may move. */
  public boolean hasOverflowed() {
    return overflowed;
  }

  /** The names of the keys that exist now, expired ones too. */
  public List<byte[]> names() {
    dropRemoved();
    return names.stream().map(this::visible).toList();
  }

  /** The approximate size of these keys and their values. */
  public long bytes() {
    dropRemoved();
    return names.stream().mapToLong(name -> keyspace.memory().usedBytes(find(name), SAMPLES)).sum();
  }

  @Override
  public void close() {
    slots.survey(null);
  }
}
