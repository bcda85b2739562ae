package io.pontoon.tests.check;

import io.pontoon.tests.check.serial.Transaction;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tries every order of a few transactions: slow, and too simple to be wrong. */
public final class EverySerialOrder {
  private final List<Transaction> history;
  private final boolean[] done;

  private EverySerialOrder(List<Transaction> history) {
    this.history = history.stream().filter(t -> !t.refused()).toList();
    this.done = new boolean[this.history.size()];
  }

  public static boolean explains(List<Transaction> history) {
    return new EverySerialOrder(history).from(new HashMap<>());
  }

  private boolean from(Map<String, List<String>> lists) {
    boolean over = true;
    for (int i = 0; i < done.length; i++) {
      over &= done[i] || !history.get(i).answered();
    }
    for (int i = 0; i < done.length && !over; i++) {
      if (!done[i] && isNext(history.get(i))) {
        Map<String, List<String>> after = after(lists, history.get(i));
        done[i] = true;
        over = after != null && from(after);
        done[i] = false;
      }
    }
    return over;
  }

  private boolean isNext(Transaction next) {
    for (int i = 0; i < done.length; i++) {
      if (!done[i] && history.get(i).returned() < next.invoked()) {
        return false;
      }
    }
    return true;
  }

  /** Null when it would have been answered otherwise. */
  private static Map<String, List<String>> after(
      Map<String, List<String>> before, Transaction transaction) {
    Map<String, List<String>> lists = new HashMap<>(before);
    for (Step step : transaction.steps()) {
      List<String> list = lists.getOrDefault(step.key(), List.of());
      if (step instanceof Append append) {
        list = new ArrayList<>(list);
        list.add(append.element());
        lists.put(step.key(), list);
        if (transaction.answered() && append.place() != list.size()) {
          return null;
        }
      } else if (transaction.answered() && !((Read) step).seen().equals(list)) {
        return null;
      }
    }
    return lists;
  }
}
