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
  /** A write that begins below the quota may end this far above it. */
  private static final long OVERSHOOT = 4 << 20;

  /** Smaller extents are not remembered by key, which bounds the number of remembered keys. */
  private static final long EXTENT_MIN = 16 << 10;

  private static final int USERS_MAX = 4096;

  /** Before the first measurement, a value is assumed to fill at most 1/n of the quota. */
  private static final int UNKNOWN_SHARE = 4;

  /** The estimates of one transaction's copies may add up to this many quotas. */
  private static final int TRANSACTION_QUOTAS = 4;

  /** The identities of its users, under which groups count their retry sessions. */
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

  /** The parts of {@link #written} and {@link #estimated} that the request in flight covers. */
  private long coveredWritten;

  private long coveredEstimated;

  /** The sizes of the values and new indexes that were written since the last report, by name. */
  private final Map<String, Long> extents = new HashMap<>();

  private Map<String, Long> coveredExtents = Map.of();
  private long extentSum;

  /**
   * The bytes that the last report should have covered. The report may have missed some of those
   * writes.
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
    // Two attributes for one field are common, and take less than the field's document twice.
    long extent =
        buildsIndex
            ? (measured + written) * Math.ceilDiv(WriteSize.attributesOfOneField(args), 2)
            : WriteSize.extent(spec, args);
    long more =
        extent < EXTENT_MIN ? extent : Math.max(0, extent - extents.getOrDefault(args.text(0), 0L));
    // Values with these extents may be part of what is measured; new indexes are not.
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

  /** The bound on {@link #copied} within a transaction or script, which cannot be measured. */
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
   * Applies the groups' figures, in the order of {@link KeyspaceSizes}. A sum that lacks a group,
   * or some of its keys, can only raise the count.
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
