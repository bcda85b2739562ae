package io.pontoon.node.distance;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.pontoon.common.env.Clock;
import java.lang.foreign.Arena;
import java.lang.management.ManagementFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads the Vector API and runs the SIMD kernels on a thread of its own until they beat the scalar
 * ones. Before C2 has compiled them they are many times slower, and would stall a lane.
 *
 * <p>The module is loaded at run time, as the JDK loads its management agent. With {@code
 * --add-modules} every process would print a warning and lose the archived module graph, and a
 * jar's manifest has no such option.
 */
@NullMarked
final class SimdWarmUp {
  private static final Logger LOG = LoggerFactory.getLogger(SimdWarmUp.class);
  private static final String MODULE = "jdk.incubator.vector";
  private static final int BYTES = 16 * Kernels.BLOCK;
  private static final int KERNELS = 6;
  private static final int CALLS = 512;
  private static final int ROUNDS = 600;
  private static final long PAUSE_NANOS = 10_000_000;
  private static final AtomicBoolean STARTED = new AtomicBoolean();
  private static volatile @Nullable Kernels ready;

  private SimdWarmUp() {}

  /**
   * Returns the SIMD kernels, or null until they are warmed up. The first call with {@code wanted}
   * set starts the warm-up.
   */
  static @Nullable Kernels kernels(boolean wanted) {
    if (wanted && !STARTED.get() && STARTED.compareAndSet(false, true)) {
      Thread.ofPlatform().name("simd-warm-up").daemon().start(SimdWarmUp::run);
    }
    return ready;
  }

  static Kernels load() throws ReflectiveOperationException {
    if (ModuleLayer.boot().findModule(MODULE).isEmpty()) {
      Class.forName("jdk.internal.module.Modules")
          .getMethod("loadModule", String.class)
          .invoke(null, MODULE);
    }
    return new SimdKernels();
  }

  private static void run() {
    try {
      HotSpotDiagnosticMXBean jvm =
          ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      if (!jvm.getVMOption("TieredStopAtLevel").getValue().equals("4")) {
        LOG.info("Vector distances use no SIMD instructions: the C2 compiler is off");
        return;
      }
      Kernels simd = load();
      if (becomesFaster(simd)) {
        ready = simd;
        LOG.info("Vector distances use SIMD instructions");
      } else {
        LOG.warn("Vector distances use no SIMD instructions: they are slower on this machine");
      }
    } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
      LOG.warn(
          "Vector distances use no SIMD instructions: {}. Use a Java runtime with the module {},"
              + " and the options in jvm/libraries.options",
          e.getCause() == null ? e : e.getCause(),
          MODULE);
    }
  }

  private static boolean becomesFaster(Kernels simd) {
    Kernels scalar = new ScalarKernels();
    try (Arena arena = Arena.ofConfined()) {
      long zeros = arena.allocate(2 * BYTES).address();
      int kind = 0;
      for (int round = 0; round < ROUNDS && kind < KERNELS; round++) {
        if (2 * nanos(simd, kind, zeros) < nanos(scalar, kind, zeros)) {
          kind++;
        } else {
          // The pauses grow, because the compiler's queue can be long on a busy machine.
          LockSupport.parkNanos(PAUSE_NANOS * (1 + round / 20));
        }
      }
      return kind == KERNELS;
    }
  }

  /**
   * Returns the time that one kernel method takes. The calls exercise every branch of that method,
   * so that no later call makes the JVM recompile it.
   */
  private static long nanos(Kernels kernels, int kind, long zeros) {
    float[] floats = new float[Kernels.BLOCK / Float.BYTES];
    double[] doubles = new double[Kernels.BLOCK / Double.BYTES];
    long start = Clock.system().threadNanos();
    for (int call = 0; call < CALLS; call++) {
      int bytes = BYTES - call / 4 % 16 * Kernels.BLOCK;
      boolean squares = call % 2 == 0;
      switch (kind) {
        case 0 -> kernels.floats(zeros, zeros, bytes, squares, floats);
        case 1 -> kernels.doubles(zeros, zeros, bytes, squares, doubles);
        case 2 -> kernels.splitProducts(zeros, zeros, bytes, floats);
        case 3 -> kernels.coarseSquares(zeros, zeros, bytes, floats);
        case 4 -> kernels.signedProducts(zeros, zeros, bytes);
        default -> kernels.bytes(zeros, zeros, bytes, squares, call % 4 < 2);
      }
    }
    return Clock.system().threadNanos() - start;
  }
}
