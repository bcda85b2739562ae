package io.pontoon.ops.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Keeps ZGC's soft maximum heap size near the size of the live objects. Without a soft maximum, ZGC
 * lets garbage fill the whole heap, which is sized for the largest commands. A fixed soft maximum
 * would make ZGC collect continuously when many objects are live. The heap still grows to its
 * maximum when it has to.
 */
@NullMarked
final class HeapTarget {
  private static final String OPTION = "SoftMaxHeapSize";

  /** The heap headroom for short-lived objects. */
  private static final long YOUNG_BYTES = 96 << 20;

  /** Extra headroom while a node loads its data, which allocates gigabytes per second. */
  private static final long LOADING_BYTES = 100 << 20;

  private final HotSpotDiagnosticMXBean vm =
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  private final List<MemoryPoolMXBean> old =
      ManagementFactory.getMemoryPoolMXBeans().stream()
          .filter(pool -> pool.getName().equals("ZGC Old Generation"))
          .toList();
  private final boolean setByUser =
      vm.getVMOption(OPTION).getOrigin() != VMOption.Origin.DEFAULT
          && vm.getVMOption(OPTION).getOrigin() != VMOption.Origin.ERGONOMIC;
  private long current;

  /** The soft maximum heap size when {@code live} bytes have survived the last major collection. */
  static long of(long live, long heapMax) {
    return Math.min(YOUNG_BYTES + live + live / 2, heapMax / 10 * 9);
  }

  void update(boolean loading) {
    MemoryUsage survived = old.isEmpty() ? null : old.getFirst().getCollectionUsage();
    if (survived == null || setByUser) {
      return;
    }
    long live = survived.getUsed() + (loading ? LOADING_BYTES : 0);
    long next = of(live, Runtime.getRuntime().maxMemory());
    if (next != current) {
      current = next;
      vm.setVMOption(OPTION, Long.toString(next));
    }
  }
}
