package io.pontoon.ops.process;

import com.sun.management.ThreadMXBean;
import io.pontoon.common.metrics.ProcessMemory;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandleProxies;
import java.lang.management.ManagementFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Gives memory back to the system when work has ebbed. ZGC collects when the heap fills, so the
 * garbage of the last writes would stay for minutes, and glibc keeps what the JIT compiler has
 * freed for ever; beside a small keyspace the two are more than the data. Nothing is done under
 * load, when the memory would be needed again at once. See {@code ops/docs/storage.md}.
 */
public final class IdleMemory {
  private static final long TICK_NANOS = 1_000_000_000;

  /** A process that allocates less in a tick is idle; heartbeats and gossip take a third of it. */
  private static final long IDLE_BYTES = 1 << 20;

  /** Less garbage is not worth a collection. */
  private static final long GARBAGE_MIN = 8 << 20;

  /** The JVM keeps its compilers' arenas for up to five seconds before it frees them. */
  private static final int TRIM_AGAIN_TICKS = 6;

  private final LongSupplier collector;
  private final Runnable trimmer;
  private long allocatedBefore;
  private long collectAt = GARBAGE_MIN;
  private int ticksToTrim;

  /**
   * @param collector collects the heap, and returns how many bytes of it are in use then
   * @param trimmer has the C library give its free pages back
   */
  IdleMemory(LongSupplier collector, Runnable trimmer) {
    this.collector = collector;
    this.trimmer = trimmer;
  }

  /** Begins to watch this process, on a thread that ends with it. */
  public static void start() {
    start(() -> false);
  }

  /** As {@link #start()}; {@code loading}: whether a node is still reading its data. */
  static void start(BooleanSupplier loading) {
    Thread.ofPlatform().name("idle-memory").daemon().start(() -> watch(loading));
  }

  private static void watch(BooleanSupplier loading) {
    // Any other collector would stop the lanes while it collects.
    boolean concurrent =
        ManagementFactory.getGarbageCollectorMXBeans().getFirst().getName().startsWith("ZGC");
    if (concurrent && ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads) {
      LongConsumer trim = mallocTrim();
      IdleMemory memory = new IdleMemory(IdleMemory::collect, () -> trim.accept(0));
      HeapTarget target = new HeapTarget();
      while (true) {
        target.update(loading.getAsBoolean());
        memory.tick(threads.getTotalThreadAllocatedBytes());
        LockSupport.parkNanos(TICK_NANOS);
      }
    }
  }

  /** {@code allocated}: bytes of heap since the process began. */
  void tick(long allocated) {
    boolean idle = allocated - allocatedBefore < IDLE_BYTES;
    allocatedBefore = allocated;
    if (idle && allocated >= collectAt) {
      // A collection takes as long as the live heap is large, so a large one is collected seldom.
      collectAt = allocated + Math.max(GARBAGE_MIN, collector.getAsLong() / 4);
      trimmer.run();
      ticksToTrim = TRIM_AGAIN_TICKS;
    } else if (idle && ticksToTrim > 0 && --ticksToTrim == 0) {
      trimmer.run();
    }
  }

  private static long collect() {
    System.gc();
    return ProcessMemory.heapBytes();
  }

  /** Does nothing where the C library is not glibc. */
  @SuppressWarnings("restricted")
  private static LongConsumer mallocTrim() {
    Linker linker = Linker.nativeLinker();
    FunctionDescriptor type = FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG);
    return linker
        .defaultLookup()
        .find("malloc_trim")
        .map(address -> linker.downcallHandle(address, type))
        .map(handle -> MethodHandleProxies.asInterfaceInstance(LongConsumer.class, handle))
        .orElse(pad -> {});
  }
}
