package io.pontoon.tests.check;

import io.pontoon.tests.check.Operation.Fate;
import io.pontoon.tests.check.serial.Transaction;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Changes answers in a history, so that it may be wrong. */
public final class Spoiler {
  private Spoiler() {}

  /**
   * One answer of one transaction, or what its client knows of it; but the last one stays answered,
   * so that every list is read in the end.
   */
  public static void spoil(List<Transaction> history, Random random) {
    int at = random.nextInt(history.size());
    Transaction before = history.get(at);
    if (!before.answered()) {
      return;
    }
    if (at < history.size() - 1 && random.nextInt(10) == 0) {
      boolean refused = random.nextBoolean();
      history.set(
          at,
          new Transaction(
              before.client(),
              before.steps(),
              before.invoked(),
              refused ? before.returned() : Operation.NEVER,
              refused ? Fate.REFUSED : Fate.UNKNOWN));
      return;
    }
    List<Step> steps = new ArrayList<>(before.steps());
    int one = random.nextInt(steps.size());
    steps.set(one, spoilt(steps.get(one), random));
    history.set(at, with(before, steps));
  }

  private static Transaction with(Transaction before, List<Step> steps) {
    return new Transaction(
        before.client(), steps, before.invoked(), before.returned(), before.fate());
  }

  private static Step spoilt(Step step, Random random) {
    if (step instanceof Append append) {
      int place = Math.max(1, append.place() + (random.nextBoolean() ? 1 : -1));
      return new Append(append.key(), append.element(), place);
    }
    Read read = (Read) step;
    List<String> seen = new ArrayList<>(read.seen());
    int size = seen.size();
    if (size == 0) {
      return read;
    }
    switch (random.nextInt(6)) {
      case 0 -> seen.add(seen.remove(random.nextInt(size)));
      case 1 -> seen.add(seen.get(random.nextInt(size)));
      case 2 -> seen.remove(random.nextInt(size));
      default -> seen.subList(random.nextInt(size), size).clear();
    }
    return new Read(read.key(), seen);
  }

  /** One transaction no longer reads an element whose transaction was answered before its call. */
  public static void makeStale(List<Transaction> history, Random random) {
    Map<String, Long> answered = new HashMap<>();
    for (Transaction transaction : history) {
      for (Step step : transaction.steps()) {
        if (step instanceof Append append) {
          answered.put(append.element(), transaction.returned());
        }
      }
    }
    for (int i = random.nextInt(history.size() / 2); ; i++) {
      Transaction reader = history.get(i);
      if (reader.answered() && reader.steps().getFirst() instanceof Read read) {
        int size = read.seen().size();
        if (size > 0 && answered.get(read.seen().getLast()) < reader.invoked()) {
          List<Step> steps = new ArrayList<>(reader.steps());
          steps.set(0, new Read(read.key(), read.seen().subList(0, size - 1)));
          history.set(i, with(reader, steps));
          return;
        }
      }
    }
  }
}
