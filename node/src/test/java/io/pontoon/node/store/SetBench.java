package io.pontoon.node.store;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;

/**
 * What members of sets cost: time, memory, and the longest single step. Arguments: {@code set},
 * {@code numbers} or {@code sorted}; members of a set; sets. Members of 8 bytes, scores that are
 * whole numbers of up to 7 digits. For decision 0007.
 */
final class SetBench {
  private static final int OPERATIONS = 300_000;

  /** So many members are added before the longest step is looked for. */
  private static final int WARM = 100_000;

  private final Keyspace keyspace = new Keyspace();
  private final Sets sets = keyspace.sets();
  private final SortedSets sorted = keyspace.sortedSets();
  private final boolean isSorted;
  private final int members;
  private final int keys;
  private final byte[] key = "key:0000000".getBytes(StandardCharsets.US_ASCII);
  private final byte[] member;
  private long random = 88172645463325252L;
  private long longest;

  private SetBench(String kind, int members, int keys) {
    this.isSorted = kind.equals("sorted");
    this.members = members;
    this.keys = keys;
    // Numbers do not begin with a zero.
    this.member =
        (kind.equals("numbers") ? "10000000" : "m0000000").getBytes(StandardCharsets.US_ASCII);
  }

  public static void main(String[] args) {
    new SetBench(args[0], Integer.parseInt(args[1]), Integer.parseInt(args[2])).run();
  }

  private void run() {
    PrintStream out = System.out;
    long start = processorTime();
    long before = start;
    long all = (long) members * keys;
    for (long i = 0; i < all; i++) {
      name(key, 4, (int) (i / members));
      name(member, 1, (int) (i % members));
      add();
      long now = processorTime();
      longest = i < WARM ? 0 : Math.max(longest, now - before);
      before = now;
    }
    out.printf(
        "%d x %d members: %.1f B each, %.1f resident; add %d ns, longest %.2f ms%n",
        keys,
        members,
        (double) keyspace.memory().cellBytes() / all,
        (double) keyspace.memory().residentBytes() / all,
        (processorTime() - start) / all,
        longest / 1e6);
    for (int round = 0; round < 3; round++) {
      out.printf("find %d ns, remove and add %d ns", time(this::look), time(this::removeAndAdd));
      if (isSorted) {
        out.printf(
            ", new score %d ns, rank %d ns, by rank %d ns",
            time(this::add), time(this::rank), time(this::seek));
      }
      out.println();
    }
    removeAll(out);
  }

  private void removeAll(PrintStream out) {
    long start = processorTime();
    keyspace.remove(keyspace.find(key, 0, key.length, 0));
    long removed = processorTime() - start;
    longest = 0;
    int steps = 0;
    for (; keyspace.memory().hasPagesToFree(slot -> true); steps++) {
      start = processorTime();
      keyspace.memory().freePages(1024, slot -> true);
      longest = Math.max(longest, processorTime() - start);
    }
    out.printf(
        "DEL %.3f ms, then %d steps of at most %.2f ms%n", removed / 1e6, steps, longest / 1e6);
  }

  private long next() {
    random ^= random << 13;
    random ^= random >>> 7;
    random ^= random << 17;
    return random;
  }

  private static void name(byte[] of, int at, int number) {
    int rest = number;
    for (int i = at + 6; i >= at; i--) {
      of[i] = (byte) ('0' + rest % 10);
      rest /= 10;
    }
  }

  private long find() {
    long set = keyspace.find(key, 0, key.length, 0);
    if (set != Keyspace.ABSENT) {
      return set;
    }
    return isSorted ? sorted.create(key, 0, key.length) : sets.create(key, 0, key.length);
  }

  private void add() {
    if (isSorted) {
      double score = Long.remainderUnsigned(next(), 10_000_000);
      sorted.put(find(), score, member, 0, member.length, next());
    } else {
      sets.add(find(), member, 0, member.length, next());
    }
  }

  /** Processor time: the machine may have other work. */
  private static long processorTime() {
    return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
  }

  private long time(Runnable operation) {
    long start = processorTime();
    for (int i = 0; i < OPERATIONS; i++) {
      name(key, 4, (int) Long.remainderUnsigned(next(), keys));
      name(member, 1, (int) Long.remainderUnsigned(next(), members));
      operation.run();
    }
    return (processorTime() - start) / OPERATIONS;
  }

  private void look() {
    boolean found =
        isSorted
            ? sorted.find(find(), member, 0, member.length)
            : sets.find(find(), member, 0, member.length);
    if (!found) {
      throw new IllegalStateException("it was added");
    }
  }

  private void removeAndAdd() {
    if (isSorted) {
      sorted.remove(find(), member, 0, member.length);
    } else {
      sets.remove(find(), member, 0, member.length);
    }
    add();
  }

  private void rank() {
    long set = find();
    sorted.find(set, member, 0, member.length);
    sorted.rank(set, sorted.score(), member, 0, member.length);
  }

  private void seek() {
    sorted.seek(find(), Long.remainderUnsigned(next(), members));
  }
}
