package io.pontoon.node.store;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;

/**
 * What elements of lists cost: time, memory, and the longest single step. Arguments: elements of a
 * list, lists. Elements of 8 bytes. For decision 0004.
 */
final class ListBench {
  private static final int OPERATIONS = 2_000_000;

  /** So many elements are pushed before the longest step is looked for. */
  private static final int WARM = 100_000;

  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private final Keyspace keyspace = new Keyspace();
  private final Lists lists = keyspace.lists();
  private final int elements;
  private final int keys;
  private final byte[] key = "key:0000000".getBytes(StandardCharsets.US_ASCII);
  private final byte[] element = "abcdefgh".getBytes(StandardCharsets.US_ASCII);
  private long random = 88172645463325252L;

  private ListBench(int elements, int keys) {
    this.elements = elements;
    this.keys = keys;
  }

  public static void main(String[] args) {
    ListBench bench = new ListBench(Integer.parseInt(args[0]), Integer.parseInt(args[1]));
    bench.run();
  }

  private void run() {
    long longest = 0;
    long all = (long) elements * keys;
    long before = cpu();
    for (long i = 0; i < all; i++) {
      name((int) (i / elements));
      lists.insert(find(), i % elements, element, 0, element.length, next());
      long now = cpu();
      longest = i < WARM ? 0 : Math.max(longest, now - before);
      before = now;
    }
    System.out.printf(
        "%d x %d elements: %.1f B each, %.1f resident; longest push %.2f ms%n",
        keys,
        elements,
        (double) keyspace.memory().cellBytes() / all,
        (double) keyspace.memory().residentBytes() / all,
        longest / 1e6);
    for (int round = 0; round < 3; round++) {
      System.out.printf(
          "push and pop left %d ns, right %d ns, by index %d ns%n",
          time(() -> pushAndPop(true)), time(() -> pushAndPop(false)), time(this::seek));
    }
  }

  /** What this thread has worked: other processes do not count. */
  private static long cpu() {
    return THREADS.getCurrentThreadCpuTime();
  }

  private long next() {
    random ^= random << 13;
    random ^= random >>> 7;
    random ^= random << 17;
    return random;
  }

  private void name(int number) {
    int rest = number;
    for (int i = 10; i >= 4; i--) {
      key[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
  }

  private long find() {
    long list = keyspace.find(key, 0, key.length, 0);
    return list == Keyspace.ABSENT ? lists.create(key, 0, key.length) : list;
  }

  private long time(Runnable operation) {
    long start = cpu();
    for (int i = 0; i < OPERATIONS; i++) {
      name((int) Long.remainderUnsigned(next(), keys));
      operation.run();
    }
    return (cpu() - start) / OPERATIONS;
  }

  private void pushAndPop(boolean left) {
    long list = find();
    long end = left ? 0 : lists.size(list);
    list = lists.insert(list, end, element, 0, element.length, next());
    lists.remove(list, end, 1);
  }

  private void seek() {
    lists.seek(find(), Long.remainderUnsigned(next(), elements));
  }
}
