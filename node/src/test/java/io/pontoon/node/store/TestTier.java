package io.pontoon.node.store;

import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Disk;
import io.pontoon.node.store.cold.ColdTier;
import io.pontoon.node.store.cold.TierUsage;
import io.pontoon.node.store.memory.ColdFiles;
import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.tier.TierLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** A tier that makes every value cold after each call, however short and however new it is. */
public final class TestTier implements ColdTier {
  /** In a larger keyspace only some calls sweep, because each sweep walks all of it. */
  private static final int ALWAYS_SWEPT_MAX = 200;

  public final List<Exception> failures = new ArrayList<>();
  private final ColdDirectory files;
  private TierUsage usage = TierUsage.NONE;
  private long calls;

  public TestTier(Disk disk) {
    files = open(disk, failures);
  }

  /** A node's tier with so much memory, whose values go cold from the usual length on. */
  public static NodeTier limitedTo(long memory, Disk disk, List<Exception> failures) {
    return new NodeTier(
        new TierLimits(memory, 10 * memory, memory, 256, memory / 8), open(disk, failures));
  }

  /** As {@link #limitedTo}, with a node's shortest cold value. */
  public static NodeTier withUsualLengths(long memory, Disk disk, List<Exception> failures) {
    int shortest = TierLimits.of(memory, memory).valueBytesMin();
    return new NodeTier(
        new TierLimits(memory, 10 * memory, memory, shortest, memory / 8), open(disk, failures));
  }

  private static ColdDirectory open(Disk disk, List<Exception> failures) {
    try {
      return ColdDirectory.open(disk, Runnable::run, Clock.system(), 0, 1L << 40, failures::add);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  public long reads() {
    return files.reads();
  }

  public TierUsage usage() {
    return usage;
  }

  @Override
  public ColdFiles files() {
    return files;
  }

  @Override
  public int valueBytesMin() {
    return 1;
  }

  @Override
  public long fileBytesMin() {
    return 256 << 10;
  }

  @Override
  public long reportedStep() {
    return 0;
  }

  @Override
  public void report(TierUsage before, TierUsage after) {
    usage = usage.replace(before, after);
  }

  @Override
  public long allowance() {
    return 16 << 10;
  }

  @Override
  public long owedBytes(long added) {
    return calls++ % (1 + usage.coldValues() / ALWAYS_SWEPT_MAX * 8) == 0 ? Long.MAX_VALUE : 0;
  }

  @Override
  public boolean isShort() {
    return true;
  }

  @Override
  public boolean loadsCold() {
    return true;
  }

  @Override
  public int cutoff() {
    return 0;
  }

  @Override
  public void sampled(long[] bytesByLevel) {}
}
