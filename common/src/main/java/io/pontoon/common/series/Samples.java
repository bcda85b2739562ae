package io.pontoon.common.series;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A growing list of samples in ascending order of time. */
@NullMarked
public final class Samples {
  private long[] times;
  private double[] values;
  private int size;

  public Samples(int capacity) {
    times = new long[capacity];
    values = new double[capacity];
  }

  public int size() {
    return size;
  }

  public long time(int index) {
    return times[index];
  }

  public double value(int index) {
    return values[index];
  }

  /** The index of the first sample that is not before this time; the size if there is none. */
  public int from(long time) {
    int found = Arrays.binarySearch(times, 0, size, time);
    return found < 0 ? ~found : found;
  }

  /** The index of the first sample after this time; the size if there is none. */
  public int after(long time) {
    return time == Long.MAX_VALUE ? size : from(time + 1);
  }

  public void add(long time, double value) {
    if (size == times.length) {
      times = Arrays.copyOf(times, 2 * size + 1);
      values = Arrays.copyOf(values, 2 * size + 1);
    }
    set(size++, time, value);
  }

  public void set(int index, long time, double value) {
    times[index] = time;
    values[index] = value;
  }

  public void insert(int index, long time, double value) {
    add(time, value);
    move(index, index + 1, size - 1 - index);
    set(index, time, value);
  }

  /** Removes the samples from index {@code from} to {@code to}, exclusive. */
  public void remove(int from, int to) {
    move(to, from, size - to);
    size -= to - from;
  }

  public void clear() {
    size = 0;
  }

  private void move(int from, int to, int count) {
    System.arraycopy(times, from, times, to, count);
    System.arraycopy(values, from, values, to, count);
  }
}
