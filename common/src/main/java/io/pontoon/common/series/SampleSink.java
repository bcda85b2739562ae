package io.pontoon.common.series;

import org.jspecify.annotations.NullMarked;

/** Receives samples in the order of a scan. */
@NullMarked
@FunctionalInterface
public interface SampleSink {
  /** Returns whether it wants the next sample. */
  boolean accept(long time, double value);
}
