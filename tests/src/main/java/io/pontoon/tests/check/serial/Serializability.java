package io.pontoon.tests.check.serial;

import io.pontoon.tests.check.serial.Anomaly.Kind;
import io.pontoon.tests.check.serial.Dependencies.Link;
import io.pontoon.tests.check.serial.Transaction.Append;
import io.pontoon.tests.check.serial.Transaction.Read;
import io.pontoon.tests.check.serial.Transaction.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides whether transactions on lists are strict serializable: whether each can be given one
 * instant between its call and its answer so that a single machine that carries them out in that
 * order answers the same.
 *
 * <p>A list tells in which order its elements were appended, so all dependencies between the
 * transactions are known, and an order explains them exactly when they make no cycle (Adya, Liskov
 * and O'Neil 2000; Kingsbury and Alvaro 2020). That takes little more time than sorting.
 * Transactions of unknown fate may have been carried out any time after their call, or never.
 * Stateless; any thread.
 */
public final class Serializability {
  private static final int TOLD_MAX = 10;

  private final List<Transaction> history;
  private final List<Anomaly> found = new ArrayList<>();
  private final Map<String, AppendOrder> lists = new LinkedHashMap<>();

  /** Who appended each element, as a place in the history. */
  private final Map<String, Integer> writers = new HashMap<>();

  /** Who read all that was ever read of a list. */
  private final Map<String, List<Integer>> readersOfAll = new HashMap<>();

  private final Dependencies dependencies;

  private Serializability(List<Transaction> history) {
    this.history = history;
    this.dependencies = new Dependencies(history);
  }

  /**
   * Judges all transactions on some lists, which did not exist before, and which nobody else
   * changed.
   *
   * @return what is wrong, gravest first, and of many things the first; empty when nothing is
   * @throws IllegalArgumentException when an element was appended twice
   */
  public static List<Anomaly> check(List<Transaction> history) {
    return check(history, ConnectionOrder.NONE);
  }

  /**
   * The same, and the transactions of each client must take effect in the order in which they were
   * invoked, though they overlap. A client is one connection here.
   */
  public static List<Anomaly> check(List<Transaction> history, ConnectionOrder order) {
    return check(history, order, OrderExemption.NONE);
  }

  /** The same, with transactions that keep their order only within a group. */
  public static List<Anomaly> check(
      List<Transaction> history, ConnectionOrder order, OrderExemption exemption) {
    return new Serializability(history).judged(order, exemption);
  }

  private List<Anomaly> judged(ConnectionOrder order, OrderExemption exemption) {
    appends();
    reads();
    places();
    List<Integer> happened = happened();
    happened.forEach(this::within);
    lists.values().stream().filter(list -> !list.isBroken()).forEach(this::inOneList);
    happened.forEach(this::neverRead);
    dependencies.addTime(happened);
    dependencies.addConnections(happened, order, exemption);
    found.addAll(dependencies.cycles(TOLD_MAX));
    return found.stream().sorted((a, b) -> a.kind().compareTo(b.kind())).limit(TOLD_MAX).toList();
  }

  private void found(Kind kind, String why) {
    if (found.size() < 100 * TOLD_MAX) {
      found.add(new Anomaly(kind, why));
    }
  }

  private AppendOrder list(String key) {
    return lists.computeIfAbsent(key, k -> new AppendOrder(k, this::found));
  }

  private void appends() {
    for (int i = 0; i < history.size(); i++) {
      for (Step step : history.get(i).steps()) {
        if (step instanceof Append append && writers.put(append.element(), i) != null) {
          throw new IllegalArgumentException(append.element() + " is appended twice");
        }
      }
    }
  }

  private void reads() {
    for (Transaction by : history) {
      if (by.answered()) {
        for (Step step : by.steps()) {
          if (step instanceof Read read) {
            list(read.key()).read(read.seen(), by).forEach(news -> seen(news, read.key(), by));
          }
        }
      }
    }
  }

  /** Somebody is the first to read this element. */
  private void seen(String element, String key, Transaction by) {
    Integer writer = writers.get(element);
    if (writer == null || !appends(history.get(writer), key, element)) {
      found(Kind.INVENTED, element + " was never appended to " + key + "\n  " + by);
    } else if (history.get(writer).refused()) {
      String both = "\n  " + history.get(writer) + "\n  " + by;
      found(Kind.ABORTED_READ, element + " is in " + key + both);
    }
  }

  private static boolean appends(Transaction writer, String key, String element) {
    return writer.steps().stream()
        .anyMatch(s -> s instanceof Append a && a.key().equals(key) && a.element().equals(element));
  }

  private void places() {
    for (Transaction by : history) {
      if (by.answered()) {
        for (Step step : by.steps()) {
          if (step instanceof Append append) {
            list(append.key()).appended(append, by);
          }
        }
      }
    }
  }

  /**
   * What a transaction saw of each list at first hangs on others; what it sees later must be that,
   * and what it appended itself.
   */
  private void within(int number) {
    Transaction transaction = history.get(number);
    Map<String, Integer> lengths = new HashMap<>();
    for (Step step : transaction.steps()) {
      boolean appends = step instanceof Append;
      int length = length(step, transaction.answered());
      if (length < 0) {
        continue;
      }
      Integer before = lengths.put(step.key(), length);
      if (before != null && length != before + (appends ? 1 : 0)) {
        found(Kind.INTERNAL, "it sees another state at \"" + step + "\"\n  " + transaction);
      }
      if (before == null && !appends && !list(step.key()).isBroken()) {
        read(number, list(step.key()), step.key(), length);
      }
    }
  }

  /** How many elements the list has with this step; -1 when nobody knows. */
  private int length(Step step, boolean answered) {
    return switch (step) {
      case Append append when answered && append.place() > 0 -> append.place();
      case Append append -> list(append.key()).placeOf(append.element());
      case Read read -> answered ? read.seen().size() : -1;
    };
  }

  private void read(int reader, AppendOrder list, String key, int length) {
    int writer = writer(list, length);
    int next = list.after(length);
    int overwriter = writer(list, next);
    if (writer >= 0 && writer != reader) {
      dependencies.add(writer, reader, Link.READS, key, list.at(length));
      if (writer == overwriter && next == length + 1) {
        String both = "\n  " + history.get(writer) + "\n  " + history.get(reader);
        found(Kind.INTERMEDIATE_READ, list.at(length) + " is seen without " + list.at(next) + both);
      }
    }
    if (overwriter >= 0 && overwriter != reader) {
      dependencies.add(reader, overwriter, Link.READS_BEFORE, key, list.at(next));
    }
    if (length == list.known()) {
      readersOfAll.computeIfAbsent(key, k -> new ArrayList<>()).add(reader);
    }
  }

  /** Who appended what is at this place; -1 when nobody is known to have. */
  private int writer(AppendOrder list, int place) {
    String element = list.at(place);
    return element == null ? -1 : writers.getOrDefault(element, -1);
  }

  private void inOneList(AppendOrder list) {
    int before = -1;
    for (int place = list.after(0); place > 0; place = list.after(place)) {
      int writer = writer(list, place);
      if (before >= 0 && writer >= 0 && writer != before) {
        dependencies.add(before, writer, Link.APPENDS_BEHIND, list.key(), list.at(place));
      }
      before = writer;
    }
  }

  /** The transactions that were carried out: those answered, and those of which anything shows. */
  private List<Integer> happened() {
    List<Integer> all = new ArrayList<>();
    for (int i = 0; i < history.size(); i++) {
      Transaction transaction = history.get(i);
      if (transaction.answered()
          || !transaction.refused()
              && transaction.steps().stream()
                  .anyMatch(s -> s instanceof Append a && list(a.key()).placeOf(a.element()) > 0)) {
        all.add(i);
      }
    }
    return all;
  }

  /**
   * Of a transaction of unknown fate that was carried out, what nobody read stands behind all that
   * was.
   */
  private void neverRead(int number) {
    Transaction transaction = history.get(number);
    if (transaction.answered()) {
      return;
    }
    for (Step step : transaction.steps()) {
      AppendOrder list = list(step.key());
      if (step instanceof Append append && list.placeOf(append.element()) < 0 && !list.isBroken()) {
        String element = append.element();
        int last = writer(list, list.known());
        if (last >= 0 && last != number) {
          dependencies.add(last, number, Link.APPENDS_BEHIND, list.key(), element);
        }
        for (int reader : readersOfAll.getOrDefault(list.key(), List.of())) {
          dependencies.add(reader, number, Link.READS_BEFORE, list.key(), element);
        }
      }
    }
  }
}
