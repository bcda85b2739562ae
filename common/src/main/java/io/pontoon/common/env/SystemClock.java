package io.pontoon.common.env;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/** The machine's clocks: the one place in Pontoon that reads them. */
enum SystemClock implements Clock {
  INSTANCE;

  /** Loaded at the first use. Each lookup of a bean costs more than the reading itself. */
  private static final class Beans {
    static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  @Override
  public boolean pause(long nanos) {
    LockSupport.parkNanos(nanos);
    return true;
  }

  @Override
  public long wallMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public long wallMicros() {
    Instant now = Instant.now();
    return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
  }

  @Override
  public long threadNanos() {
    long nanos = Beans.THREADS.getCurrentThreadCpuTime();
    return nanos < 0 ? monotonicNanos() : nanos;
  }

  @Override
  public long compilerMillis() {
    CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    return compilers != null && compilers.isCompilationTimeMonitoringSupported()
        ? compilers.getTotalCompilationTime()
        : 0;
  }
}
