package io.pontoon.tests.check;

import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.serial.Transaction;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * Transactions as one machine answers them, each at one instant between its call and its answer;
 * the last one reads every list.
 */
public final class TransactionRun {
  private static final int STEPS_MAX = 4;

  private final Random random;
  private final Map<String, List<String>> lists = new TreeMap<>();
  private int elements;

  private TransactionRun(Random random) {
    this.random = random;
  }

  /** A client's transaction: when it is sent, carried out and answered. */
  private record Slot(int client, long invoked, long instant, long returned) {}

  /**
   * @param clients each has one transaction under way
   * @param lists for so many transactions, then others take their place
   */
  public static List<Transaction> of(int transactions, int clients, int lists, Random random) {
    TransactionRun run = new TransactionRun(random);
    List<Slot> slots = new ArrayList<>();
    long[] free = new long[clients];
    for (int i = 0; i < transactions; i++) {
      int client = i % clients;
      long invoked = free[client] + 1 + random.nextInt(20);
      long instant = invoked + 1 + random.nextInt(20);
      long returned = instant + 1 + random.nextInt(20);
      free[client] = returned;
      slots.add(new Slot(client, invoked, instant, returned));
    }
    slots.sort(Comparator.comparingLong(Slot::instant));
    List<Transaction> history = new ArrayList<>();
    for (Slot slot : slots) {
      String generation = history.size() / 400 + ":";
      history.add(run.next(slot, generation, lists));
    }
    long end = slots.stream().mapToLong(Slot::returned).max().orElse(0) + 1;
    List<Step> all = new ArrayList<>();
    for (String key : run.lists.keySet()) {
      all.add(run.read(key));
    }
    if (!all.isEmpty()) {
      history.add(new Transaction(clients, all, end, end + 1, Fate.ANSWERED));
    }
    return history;
  }

  private Read read(String key) {
    return new Read(key, List.copyOf(lists.getOrDefault(key, List.of())));
  }

  private Transaction next(Slot slot, String generation, int count) {
    int dice = random.nextInt(20);
    Fate fate = dice == 0 ? Fate.REFUSED : dice == 1 ? Fate.UNKNOWN : Fate.ANSWERED;
    boolean happens = fate == Fate.ANSWERED || fate == Fate.UNKNOWN && random.nextBoolean();
    List<Step> steps = new ArrayList<>();
    for (int i = random.nextInt(STEPS_MAX); i >= 0; i--) {
      String key = generation + random.nextInt(count);
      if (random.nextBoolean()) {
        steps.add(read(key));
        continue;
      }
      String element = "e" + ++elements;
      int place = lists.getOrDefault(key, List.of()).size() + 1;
      if (happens) {
        lists.computeIfAbsent(key, k -> new ArrayList<>()).add(element);
      }
      steps.add(new Append(key, element, place));
    }
    if (fate != Fate.ANSWERED) {
      steps.replaceAll(TransactionRun::unanswered);
    }
    long returned = fate == Fate.UNKNOWN ? Operation.NEVER : slot.returned;
    return new Transaction(slot.client, steps, slot.invoked, returned, fate);
  }

  private static Step unanswered(Step step) {
    return switch (step) {
      case Append append -> new Append(append.key(), append.element(), 0);
      case Read read -> new Read(read.key(), null);
    };
  }
}
