package io.pontoon.node.store.memory;

import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** A stack of ints without boxing. */
@NullMarked
final class IntStack {
  private int[] items = {};
  private int size;

  void push(int item) {
    if (size == items.length) {
      items = Arrays.copyOf(items, Math.max(16, size * 2));
    }
    items[size++] = item;
  }

  int pop() {
    return items[--size];
  }

  int size() {
    return size;
  }
}
