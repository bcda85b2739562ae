package io.pontoon.common.series;

import org.jspecify.annotations.NullMarked;

/** Receives samples in the order of a scan. */
@NullMarked
@FunctionalInterface
public interface SampleSink {
  /** Receives a sample, and returns whether the scan should continue. */
  boolean accept(long time, double value);
}
