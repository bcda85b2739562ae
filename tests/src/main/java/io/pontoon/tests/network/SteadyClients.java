package io.pontoon.tests.network;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Steady writers for every group at some routers. Their counts begin at {@link #resetCounts}, while
 * {@link #violations} covers all their writes. Used on one thread.
 */
@NullMarked
public final class SteadyClients implements AutoCloseable {
  /** A value that fits into one small packet. */
  public static final int SMALL = 16;

  /** A value that needs packets of the full size. */
  public static final int LARGE = 4_096;

  private final List<SteadyWriter> writers = new ArrayList<>();

  /** Starts a writer for each router, group and size of values. */
  public SteadyClients(ProductionCluster cluster, List<Integer> routers, int... valueBytes) {
    String run = Long.toHexString(System.nanoTime());
    for (int router : routers) {
      for (int bytes : valueBytes) {
        for (String key : cluster.keyOfEachGroup("list-%s-%d-%d-".formatted(run, router, bytes))) {
          writers.add(new SteadyWriter(cluster, router, key, bytes));
        }
      }
    }
    writers.forEach(SteadyWriter::start);
  }

  public void resetCounts() {
    writers.forEach(SteadyWriter::resetCounts);
  }

  /** Whether the last {@code writes} writes of every writer were acknowledged. */
  public boolean haveWritten(int writes) {
    return writers.stream().allMatch(writer -> writer.streak() >= writes);
  }

  public int errors() {
    return writers.stream().mapToInt(SteadyWriter::errors).sum();
  }

  /** The longest time for which any writer had no write acknowledged. */
  public double longestPauseSeconds() {
    return writers.stream().mapToLong(SteadyWriter::longestPauseNanos).max().orElseThrow() / 1e9;
  }

  /** Stops the writers, and describes each write that is lost, doubled, or refused but stored. */
  public List<String> violations() throws InterruptedException {
    close();
    List<String> violations = new ArrayList<>();
    for (SteadyWriter writer : writers) {
      violations.addAll(writer.violations());
    }
    return violations;
  }

  @Override
  public void close() {
    writers.forEach(SteadyWriter::stop);
  }

  @Override
  public String toString() {
    return writers.stream().map(SteadyWriter::toString).collect(Collectors.joining("\n"));
  }
}
