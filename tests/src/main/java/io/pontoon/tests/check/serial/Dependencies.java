package io.pontoon.tests.check.serial;

import io.pontoon.tests.check.serial.Anomaly.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Which transaction must come before which other one, and why. */
final class Dependencies {
  /** Why one comes before the other. */
  enum Link {
    /** The other appended behind it: ww. */
    APPENDS_BEHIND,
    /** The other read what it appended: wr. */
    READS,
    /** It read a list to which the other appended later: rw. */
    READS_BEFORE,
    /** The other was called when it had its answer. */
    TIME,
    /** The other was sent after it on the same connection. */
    CONNECTION
  }

  /** The cycles of each name: one link is of the first kind, the others are of any of these. */
  private enum Shape {
    G0(Kind.G0, Link.APPENDS_BEHIND, EnumSet.of(Link.APPENDS_BEHIND, Link.TIME)),
    G1C(Kind.G1C, Link.READS, EnumSet.of(Link.APPENDS_BEHIND, Link.READS, Link.TIME)),
    G_SINGLE(Kind.G_SINGLE, Link.READS_BEFORE, G1C.others),
    G2(Kind.G2, Link.READS_BEFORE, EnumSet.complementOf(EnumSet.of(Link.CONNECTION))),
    CONNECTION_ORDER(Kind.CONNECTION_ORDER, Link.CONNECTION, EnumSet.allOf(Link.class));

    private final Kind kind;
    private final Link first;
    private final EnumSet<Link> others;

    Shape(Kind kind, Link first, EnumSet<Link> others) {
      this.kind = kind;
      this.first = first;
      this.others = others;
    }

    int mask() {
      int mask = 1 << first.ordinal();
      for (Link link : others) {
        mask |= 1 << link.ordinal();
      }
      return mask;
    }

    int othersMask() {
      return others.stream().mapToInt(link -> 1 << link.ordinal()).sum();
    }
  }

  private final List<Transaction> history;
  private int[] from = new int[1024];
  private int[] to = new int[1024];
  private byte[] links = new byte[1024];
  private String[] keys = new String[1024];
  private String[] elements = new String[1024];
  private int size;

  Dependencies(List<Transaction> history) {
    this.history = history;
  }

  /** Two transactions by their places in the history, and the element that shows it. */
  void add(int before, int after, Link link, String key, String element) {
    if (size == from.length) {
      from = Arrays.copyOf(from, 2 * size);
      to = Arrays.copyOf(to, 2 * size);
      links = Arrays.copyOf(links, 2 * size);
      keys = Arrays.copyOf(keys, 2 * size);
      elements = Arrays.copyOf(elements, 2 * size);
    }
    from[size] = before;
    to[size] = after;
    links[size] = (byte) link.ordinal();
    keys[size] = key;
    elements[size++] = element;
  }

  /**
   * The order in time of these transactions. Only those are linked between which no third one fits:
   * the others follow. So each has no more links than there are clients at a time.
   */
  void addTime(List<Integer> happened) {
    List<Integer> begins =
        happened.stream().sorted(Comparator.comparing(i -> history.get(i).invoked())).toList();
    List<Integer> ends =
        happened.stream().sorted(Comparator.comparing(i -> history.get(i).returned())).toList();
    List<Integer> latest = new ArrayList<>();
    int ended = 0;
    for (int begun : begins) {
      long now = history.get(begun).invoked();
      for (; history.get(ends.get(ended)).returned() < now; ended++) {
        long since = history.get(ends.get(ended)).invoked();
        latest.removeIf(i -> history.get(i).returned() < since);
        latest.add(ends.get(ended));
      }
      for (int before : latest) {
        add(before, begun, Link.TIME, null, null);
      }
    }
  }

  /** Links each transaction to the one before it on its connection, unless time does already. */
  void addConnections(List<Integer> happened, ConnectionOrder order, OrderExemption exemption) {
    if (order == ConnectionOrder.NONE) {
      return;
    }
    record Sequence(int client, String scope) {}
    Map<Sequence, Integer> last = new HashMap<>();
    for (int next :
        happened.stream().sorted(Comparator.comparing(i -> history.get(i).invoked())).toList()) {
      Transaction transaction = history.get(next);
      if (!transaction.answered() && order != ConnectionOrder.EXECUTED) {
        continue;
      }
      for (String scope : scopes(transaction, order, exemption)) {
        Integer before = last.put(new Sequence(transaction.client(), scope), next);
        if (before != null && history.get(before).returned() >= transaction.invoked()) {
          add(before, next, Link.CONNECTION, null, null);
        }
      }
    }
  }

  /** Transactions of one connection are ordered when they have a scope in common. */
  private static Set<String> scopes(
      Transaction transaction, ConnectionOrder order, OrderExemption exemption) {
    boolean perKey = order == ConnectionOrder.PER_KEY;
    Set<String> scopes = new LinkedHashSet<>();
    if (!perKey && !exemption.applies().test(transaction)) {
      scopes.add("all");
    }
    for (Transaction.Step step : transaction.steps()) {
      scopes.add("of " + (perKey ? step.key() : exemption.partitionOf().apply(step.key())));
    }
    return scopes;
  }

  /** The shortest cycle of each knot, under its gravest name; so many at most. */
  List<Anomaly> cycles(int most) {
    List<Anomaly> found = new ArrayList<>();
    boolean[] told = new boolean[history.size()];
    DirectedGraph graph = new DirectedGraph(history.size(), from, to, links, size);
    if (graph.knots(-1) == null) {
      return found;
    }
    for (Shape shape : Shape.values()) {
      int[] knots = graph.knots(shape.mask());
      if (knots == null) {
        continue;
      }
      List<int[]> cycles = graph.shortest(knots, shape.first.ordinal(), shape.othersMask(), told);
      cycles.sort(Comparator.comparingInt(cycle -> cycle.length));
      for (int[] cycle : cycles) {
        if (found.size() < most) {
          found.add(new Anomaly(shape.kind, told(cycle)));
        }
      }
    }
    return found;
  }

  /** A transaction in a cycle, and why it comes before the next. */
  private record Arc(Transaction from, Link link, String key, String element) {}

  /** The arcs of a cycle, without the transactions that only fill the time between two others. */
  private List<Arc> arcs(int[] cycle) {
    List<Arc> arcs = new ArrayList<>();
    for (int edge : cycle) {
      Link link = Link.values()[links[edge]];
      arcs.add(new Arc(history.get(from[edge]), link, keys[edge], elements[edge]));
    }
    for (int i = 1; i + 1 < arcs.size(); i++) {
      Transaction before = arcs.get(i).from();
      Transaction after = arcs.get((i + 2) % arcs.size()).from();
      if (before.returned() < after.invoked()) {
        arcs.set(i, new Arc(before, Link.TIME, null, null));
        arcs.remove(i + 1);
        i = 0;
      }
    }
    for (int i = arcs.size() - 1; i >= 0; i--) {
      Link into = arcs.get((i + arcs.size() - 1) % arcs.size()).link();
      if (into == Link.CONNECTION && arcs.get(i).link() == Link.CONNECTION) {
        arcs.remove(i);
      }
    }
    return arcs;
  }

  /** The transactions with numbers, then why each comes before the next. */
  private String told(int[] cycle) {
    List<Arc> arcs = arcs(cycle);
    StringBuilder text = new StringBuilder();
    text.append(arcs.size()).append(" transactions, each before the next and the last before T1");
    for (int i = 0; i < arcs.size(); i++) {
      text.append("\n  T").append(i + 1).append(": ").append(arcs.get(i).from());
    }
    for (int i = 0; i < arcs.size(); i++) {
      String before = "T" + (i + 1);
      String after = "T" + ((i + 1) % arcs.size() + 1);
      Arc arc = arcs.get(i);
      text.append("\n  ").append(before).append(" < ").append(after).append(": ");
      text.append(
          switch (arc.link()) {
            case APPENDS_BEHIND ->
                after + " appended " + arc.element() + " to " + arc.key() + " behind it";
            case READS -> after + " read its " + arc.element() + " in " + arc.key();
            case READS_BEFORE ->
                "it read " + arc.key() + " without " + arc.element() + " of " + after;
            case TIME -> after + " was called when it had been answered";
            case CONNECTION -> after + " was sent after it on the same connection";
          });
    }
    return text.toString();
  }
}
