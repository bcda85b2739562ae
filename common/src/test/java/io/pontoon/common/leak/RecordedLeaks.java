package io.pontoon.common.leak;

import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakTracker;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** A leak detector that keeps its reports for {@link LeakCheck}, where Netty's only logs them. */
public final class RecordedLeaks<T> extends ResourceLeakDetector<T> {
  /**
   * Matches leak reports from the client libraries under test, which share this JVM's Netty. Their
   * leaks are not Pontoon's.
   */
  private static final Pattern FOREIGN = Pattern.compile("lettuce|redisson|vert\\.?x|reactor");

  private static final Queue<String> REPORTS = new ConcurrentLinkedQueue<>();
  private static final Queue<RecordedLeaks<?>> DETECTORS = new ConcurrentLinkedQueue<>();

  /**
   * Called by Netty, because the build names this class in {@code
   * io.netty.customResourceLeakDetector}.
   */
  public RecordedLeaks(Class<?> type, int samplingInterval) {
    super(type, samplingInterval);
    DETECTORS.add(this);
  }

  /** Netty logs an error unless this older constructor exists too. */
  public RecordedLeaks(Class<?> type, int samplingInterval, long maxActive) {
    this(type, samplingInterval);
  }

  /**
   * Runs the garbage collector, then removes and returns the reports that match {@code isWanted}.
   */
  static List<String> take(Predicate<String> isWanted) {
    collect();
    collect(); // Only now are all references from the first collection queued.
    DETECTORS.forEach(RecordedLeaks::poll);
    List<String> reports = REPORTS.stream().filter(isWanted).toList();
    REPORTS.removeAll(reports);
    return reports;
  }

  private static void collect() {
    ReferenceQueue<Object> queue = new ReferenceQueue<>();
    Reference<Object> sentinel = new WeakReference<>(new Object(), queue);
    System.gc();
    try {
      queue.remove();
    } catch (InterruptedException interrupted) {
      throw new IllegalStateException(interrupted);
    } finally {
      Reference.reachabilityFence(sentinel);
    }
  }

  /** Makes the detector look for leaks, which it does only when it tracks another object. */
  @SuppressWarnings("unchecked") // A tracker only compares its object's identity.
  private void poll() {
    T any = (T) new Object();
    ResourceLeakTracker<T> tracker = trackForcibly(any);
    tracker.close(any);
  }

  @Override
  protected Object getInitialHint(String type) {
    return "created by the thread " + Thread.currentThread().getName();
  }

  @Override
  protected boolean needReport() {
    return true;
  }

  @Override
  protected void reportTracedLeak(String type, String records) {
    if (!FOREIGN.matcher(records).find()) {
      REPORTS.add(type + " was not released" + records);
    }
  }

  @Override
  protected void reportUntracedLeak(String type) {
    REPORTS.add(type + " was not released");
  }
}
