package io.pontoon.router.limit;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.WriteSize;
import io.pontoon.common.command.wire.KeyspaceSizes;
import io.pontoon.common.resp.Args;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The memory of one private keyspace as one loop knows it: what the groups reported last, the
 * arguments of the writes since then, and an estimate of what those writes may have added beyond
 * their arguments. Used on the loop's thread.
 */
@NullMarked
public final class KeyspaceCount {
  /** A write that begins below the quota may exceed the quota by this many bytes. */
  private static final long OVERSHOOT = 4 << 20;

  /**
   * The smallest estimated value size (extent) that is remembered by key. This minimum bounds the
   * number of remembered keys.
   */
  private static final long EXTENT_MIN = 16 << 10;

  private static final int USERS_MAX = 4096;

  /** Before the first measurement, a value is assumed to fill at most 1/n of the quota. */
  private static final int UNKNOWN_SHARE = 4;

  /**
   * The bytes that one transaction is estimated to copy may add up to this multiple of the quota.
   */
  private static final int TRANSACTION_QUOTAS = 4;

  /**
   * The identities of the keyspace's users. Groups account for the memory of client sessions by
   * these identities.
   */
  final Set<String> users = new LinkedHashSet<>();

  long usedAt;

  /** Whether the figures of the groups are recent. */
  boolean isCurrent;

  private boolean wasMeasured;
  private long measured;
  private long pending;
  private long largest;
  private long indexes;
  private long written;
  private long estimated;

  /**
   * The values of {@link #written} and {@link #estimated} at the start of the measurement in
   * flight. That measurement will account for these bytes.
   */
  private long coveredWritten;

  private long coveredEstimated;

  /** The sizes of the values and new indexes that were written since the last report, by name. */
  private final Map<String, Long> extents = new HashMap<>();

  private Map<String, Long> coveredExtents = Map.of();
  private long extentSum;

  /**
   * The bytes written shortly before the last measurement. They are kept because the groups'
   * figures may have missed some of those writes.
   */
  private long recent;

  void addUser(String identity) {
    if (users.add(identity) && users.size() > USERS_MAX) {
      users.remove(users.iterator().next());
    }
  }

  /** Counts {@code bytes} if they fit below the limit, and returns whether they do. */
  public boolean admit(long bytes, long limit) {
    long used = measured + written;
    boolean fits = used < limit && used + bytes <= limit + OVERSHOOT;
    written += fits ? bytes : 0;
    return fits;
  }

  /** Counts a write if it fits below the limit, and returns whether it does. */
  public boolean admit(CommandSpec spec, Args args, long limit) {
    boolean buildsIndex = buildsIndex(spec);
    // Estimate the size of a new index. One field of a document may be indexed as several
    // attributes. Each pair of attributes on one field is assumed to take as much memory as the
    // keyspace. Two such attributes are common, and take less than twice the document's size.
    long extent =
        buildsIndex
            ? (measured + written) * Math.ceilDiv(WriteSize.attributesOfOneField(args), 2)
            : WriteSize.extent(spec, args);
    long more =
        extent < EXTENT_MIN ? extent : Math.max(0, extent - extents.getOrDefault(args.text(0), 0L));
    // The measured bytes may already include the values that extentSum counts. They cannot include
    // a new index, so an index is checked against a different limit.
    long room = buildsIndex ? 2 * limit - measured - pending : limit;
    long copied = copied(spec, args, limit);
    if ((more > 0 && extentSum + more > room + OVERSHOOT)
        || !admit(WriteSize.ofArguments(args), limit)) {
      return false;
    }
    if (extent >= EXTENT_MIN && more > 0) {
      extents.put(args.text(0), extent);
      extentSum += more;
    }
    estimated += more + copied + WriteSize.expansion(spec, args, indexes);
    return true;
  }

  public static boolean buildsIndex(CommandSpec spec) {
    return spec.has(Trait.COPIES) && spec.has(Trait.SEARCH);
  }

  /** An upper bound on what the command copies from existing values. */
  public long copied(CommandSpec spec, Args args, long limit) {
    if (!spec.has(Trait.COPIES) || buildsIndex(spec)) {
      return 0;
    }
    long sources = Math.max(1, args.count() - 1);
    long stored = wasMeasured ? Math.min(measured, sources * largest) : limit / UNKNOWN_SHARE;
    return Math.max(stored, recent) + written + extentSum;
  }

  /**
   * The limit on the sum of {@link #copied} within one transaction or script. The keyspace cannot
   * be measured between its commands.
   */
  public static long copiedMax(long limit) {
    return TRANSACTION_QUOTAS * (limit + OVERSHOOT);
  }

  /** Whether only a new measurement can tell if the keyspace is still below the limit. */
  public boolean isInDoubt(long limit) {
    long used = measured + written;
    return used < limit && (!isCurrent || used + pending + estimated >= limit);
  }

  void beginMeasurement() {
    coveredWritten = written;
    coveredEstimated = estimated;
    coveredExtents = Map.copyOf(extents);
  }

  /**
   * Applies the figures that the groups have measured, in the order of {@link KeyspaceSizes}. If
   * the figures lack a group or some keys, they may raise the measured size but not lower it.
   */
  void endMeasurement(long[] figures, boolean allReplied) {
    boolean isComplete = allReplied && figures[KeyspaceSizes.INCOMPLETE] == 0;
    long bytes = figures[KeyspaceSizes.BYTES];
    measured = isComplete ? bytes : Math.max(measured, bytes);
    pending = figures[KeyspaceSizes.PENDING];
    largest = figures[KeyspaceSizes.LARGEST];
    indexes = figures[KeyspaceSizes.INDEXES];
    written -= coveredWritten;
    estimated -= coveredEstimated;
    recent = coveredWritten + extentSum;
    coveredExtents.forEach(extents::remove);
    extentSum = extents.values().stream().mapToLong(Long::longValue).sum();
    wasMeasured = true;
    isCurrent = true;
  }
}
