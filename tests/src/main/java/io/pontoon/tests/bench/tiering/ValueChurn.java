package io.pontoon.tests.bench.tiering;

import static io.pontoon.tests.bench.tiering.LimitedCluster.MB;

import io.pontoon.tests.bench.harness.Load;
import io.pontoon.tests.bench.harness.Processes;
import io.pontoon.tests.bench.harness.Run;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/**
 * The row {@code memory}. The data consists of bundles of equal size. Each request replaces a
 * random bundle by values of the current size, so old values die scattered over slabs and files.
 * The size changes whenever half of the data has been written.
 */
@NullMarked
final class ValueChurn {
  private static final int BUNDLE_BYTES = 128 << 10;
  private static final int[] VALUE_BYTES = {512, 16_000, 1_024, 128_000, 2_500, 700, 50_000, 6_000};
  private static final int SAMPLE_MILLIS = 100;
  private static final double TARGET = 1.15;

  /** The JVM returns unused memory within this time. */
  private static final int REST_MILLIS = 12_000;

  private final Run run;
  private final LimitedCluster node;

  /** The number of keys in each bundle. One connection at a time uses it. */
  private final int[] keys;

  private long peakMegabytes;

  private ValueChurn(Run run, LimitedCluster node) {
    this.run = run;
    this.node = node;
    this.keys = new int[Math.toIntExact(run.number("data") * MB / BUNDLE_BYTES)];
  }

  static void measure(Run run) throws Exception {
    try (LimitedCluster node =
        LimitedCluster.tiered(run, 1, run.number("memory") * MB, run.number("data") * MB)) {
      new ValueChurn(run, node).measure();
    }
  }

  /** The JVM's own memory is that of the empty node, after a first load has warmed it up. */
  private void measure() throws Exception {
    fill();
    long own = emptyMegabytes();
    peakMegabytes = 0;
    fill();
    Load churn =
        Load.to(node.port).rate(run.decimal("rate") * MB / BUNDLE_BYTES, 1).start(this::churn);
    double began = Run.seconds();
    for (int minute = 1; minute - 1 < run.decimal("minutes") && churn.errors() == 0; minute++) {
      double end = began + 60 * Math.min(minute, run.decimal("minutes"));
      while (Run.seconds() < end) {
        sample();
      }
      run.log(
          "minute %d: %d MB above the JVM's own, at most %d; %,d MB on disk"
              .formatted(minute, anonymous() - own, peakMegabytes - own, node.diskBytes() / MB));
    }
    long written = Keys.complete(churn).take().count() * (long) BUNDLE_BYTES;
    double ratio = (peakMegabytes - own) / run.decimal("memory");
    run.report(
        "Peak of anonymous memory without the JVM's own, against memory.max",
        "%.2f: %d MB above %d MB, in %s minutes with %,d MB of writes"
            .formatted(ratio, peakMegabytes - own, own, run.text("minutes"), written / MB),
        "at most " + TARGET,
        ratio <= TARGET);
    run.report("The same after FLUSHALL", emptyMegabytes() - own + " MB", "", true);
  }

  /** Writes every bundle at full speed, in all sizes. */
  private void fill() throws Exception {
    Load load =
        Load.to(node.port)
            .requests(keys.length)
            .start(request -> {
              int bundle = (int) request.number();
              replace(request, bundle, VALUE_BYTES[bundle * VALUE_BYTES.length / keys.length]);
            });
    for (int answered = 0; answered < keys.length && load.errors() == 0; ) {
      sample();
      answered += load.take().count();
    }
    Keys.complete(load);
  }

  private void churn(Load.Request request) {
    int phase = (int) (2 * request.number() / keys.length % VALUE_BYTES.length);
    replace(request, request.random.nextInt(keys.length), VALUE_BYTES[phase]);
    request.add("GET", key(request.random.nextInt(keys.length), 0));
  }

  private void replace(Load.Request request, int bundle, int valueBytes) {
    int count = BUNDLE_BYTES / valueBytes;
    for (int i = count; i < keys[bundle]; i++) {
      request.add("DEL", key(bundle, i));
    }
    for (int i = 0; i < count; i++) {
      Keys.set(request, key(bundle, i), valueBytes);
    }
    keys[bundle] = count;
  }

  private static String key(int bundle, int number) {
    return bundle + ":" + number;
  }

  private long emptyMegabytes() throws Exception {
    node.flush();
    Run.pause(REST_MILLIS);
    return anonymous();
  }

  private void sample() throws IOException {
    Run.pause(SAMPLE_MILLIS);
    peakMegabytes = Math.max(peakMegabytes, anonymous());
  }

  /** This leaves out ZGC's heap, which is shared memory. */
  private long anonymous() throws IOException {
    return Processes.mebibytes(node.cluster.pid(1), "RssAnon");
  }
}
