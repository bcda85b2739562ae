package io.pontoon.ops.process;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.metrics.ProcessMemory;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How much data a node can hold in the memory of its machine or container, if its user has not said
 * it: who is over it is refused writes, while who is over the container's limit is killed, and its
 * replicas elsewhere, which hold the same, right after it.
 */
public final class MemoryFit {
  private static final Logger log = LoggerFactory.getLogger(MemoryFit.class);
  private static final long MB = 1 << 20;

  /** The JVM beside its heap: classes, compiled code, threads, the collector's own. */
  private static final long JVM_BYTES = 160 * MB;

  /** Of what is left: the rest goes into holes between values, and into copies for snapshots. */
  private static final int PERCENT = 80;

  private static final long LEAST_BYTES = 16 * MB;

  /** A variable: how many nodes share this machine. {@code pontoon cluster} sets it. */
  public static final String LOCAL_NODES = "PONTOON_LOCAL_NODES";

  private MemoryFit() {}

  /** The value of {@link #LOCAL_NODES}; 1 if it is not a positive number. */
  static int localNodes(Map<String, String> environment) {
    String count = environment.getOrDefault(LOCAL_NODES, "");
    return count.matches("[1-9][0-9]{0,5}") ? Integer.parseInt(count) : 1;
  }

  /** The same settings, with a bound for the data. {@code nodes}: those that share the memory. */
  public static NodeConfig fit(NodeConfig config, int nodes) throws StartupException {
    return fit(config, nodes, ProcessMemory.machineBytes(), Runtime.getRuntime().maxMemory());
  }

  /** {@code memory}, {@code heap}: bytes of the machine or container, and of the heap at most. */
  public static NodeConfig fit(NodeConfig config, int nodes, long memory, long heap)
      throws StartupException {
    long given = config.get(NodeConfig.MEMORY_MAX);
    if (given != 0 || memory <= 0) {
      warningOf(given, memory, heap).ifPresent(log::warn);
      return config;
    }
    long data = dataBytes("node", nodes, memory, heap);
    if (config.get(NodeConfig.TIERING_DATA_MAX) > 0) {
      data /= 2;
      log.info("tiering: memory.max is {} MB, which leaves as much for the page cache", data / MB);
    }
    return config.with(NodeConfig.MEMORY_MAX, data);
  }

  /** A limit that is too large works until the data grows, so it does not prevent a start. */
  static Optional<String> warningOf(long given, long memory, long heap) {
    return memory <= 0 || given <= memory - heap - JVM_BYTES
        ? Optional.empty()
        : Optional.of(
            ("memory.max is %d MB, which does not fit %d MB beside the heap and the JVM: this node"
                 + " refuses writes earlier, and the system may kill it; lower memory.max, or add"
                 + " memory")
                .formatted(given / MB, memory / MB));
  }

  /** The memory limit of a mirror: {@code given}, or for 0 what a node would have. */
  public static long ofMirror(long given, boolean isTiered) throws StartupException {
    long limit = ofMirror(given, ProcessMemory.machineBytes(), Runtime.getRuntime().maxMemory());
    return isTiered && given == 0 ? limit / 2 : limit;
  }

  static long ofMirror(long given, long memory, long heap) throws StartupException {
    if (given != 0) {
      return given;
    }
    return memory <= 0 ? Long.MAX_VALUE : dataBytes("mirror", 1, memory, heap);
  }

  /** The memory for the data that a tool loads; values beyond it go to temporary files. */
  public static long ofTool() {
    return ofTool(ProcessMemory.machineBytes(), Runtime.getRuntime().maxMemory());
  }

  static long ofTool(long memory, long heap) {
    return memory <= 0 ? heap : Math.max(LEAST_BYTES, leftForData(memory, heap));
  }

  private static long leftForData(long memory, long heap) {
    // Netty's buffers may take as much as the heap.
    return (memory - 2 * heap - JVM_BYTES) / 100 * PERCENT;
  }

  private static long dataBytes(String process, int nodes, long memory, long heap)
      throws StartupException {
    long data = leftForData(memory, heap) / nodes;
    if (data < LEAST_BYTES) {
      throw StartupException.configuration(
          "memory.max: "
              + memory / MB
              + " MB leaves no room for data after a heap of "
              + heap / MB
              + " MB, buffers and the JVM; give it 512 MB or more, or set memory.max");
    }
    log.info(
        "memory: {} MB in total, {} for the {}'s data, {} for the heap, the rest for buffers and"
            + " the JVM",
        memory / MB,
        data / MB,
        process,
        heap / MB);
    return data;
  }
}
