package io.pontoon.tests.check.serial;

import io.pontoon.tests.check.serial.Anomaly.Kind;
import io.pontoon.tests.check.serial.Transaction.Append;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * In which order the elements of one list were appended: up to the longest list that was read all
 * is known, and behind it what answers to appends tell.
 */
final class AppendOrder {
  private final String key;
  private final BiConsumer<Kind, String> findings;
  private final List<String> read = new ArrayList<>();
  private final Map<String, Integer> places = new HashMap<>();
  private final TreeMap<Integer, String> behind = new TreeMap<>();
  private Transaction longest;
  private long lastRead = -1;
  private boolean broken;

  AppendOrder(String key, BiConsumer<Kind, String> findings) {
    this.key = key;
    this.findings = findings;
  }

  String key() {
    return key;
  }

  /** Takes a list that was read; the elements that are new in it are returned. */
  List<String> read(List<String> seen, Transaction by) {
    lastRead = Math.max(lastRead, by.invoked());
    int known = Math.min(read.size(), seen.size());
    for (int i = 0; i < known; i++) {
      if (!read.get(i).equals(seen.get(i))) {
        broken(Kind.INCOMPATIBLE_ORDER, "number " + (i + 1) + " is not the same in both", by);
        return seen.stream().filter(element -> !places.containsKey(element)).toList();
      }
    }
    if (seen.size() <= known) {
      return List.of();
    }
    for (int i = known; i < seen.size(); i++) {
      Integer before = places.putIfAbsent(seen.get(i), i + 1);
      read.add(seen.get(i));
      if (before != null) {
        broken(Kind.DOUBLED, seen.get(i) + " is number " + before + " and " + (i + 1), by);
      }
    }
    longest = by;
    return seen.subList(known, seen.size());
  }

  private void broken(Kind kind, String why, Transaction by) {
    if (!broken) {
      broken = true;
      String other = longest == null || longest == by ? "" : "\n  " + longest;
      findings.accept(kind, "list " + key + ": " + why + other + "\n  " + by);
    }
  }

  /** Takes what was answered to an append, once all reads are known. */
  void appended(Append append, Transaction by) {
    String element = append.element();
    Integer place = places.get(element);
    if (append.place() == 0) {
      if (place == null && lastRead > by.returned()) {
        broken(Kind.LOST_APPEND, element + " is gone", by);
      }
      return;
    }
    if (place != null) {
      if (place != append.place()) {
        broken(Kind.INCOMPATIBLE_ORDER, element + " is number " + place + " when read", by);
      }
      return;
    }
    if (lastRead > by.returned() || append.place() <= read.size()) {
      broken(Kind.LOST_APPEND, element + " is gone", by);
      return;
    }
    String other = behind.putIfAbsent(append.place(), element);
    if (other != null) {
      broken(Kind.LOST_APPEND, element + " and " + other + " have one place", by);
    }
  }

  /** Whether nothing is to be concluded from it any more. */
  boolean isBroken() {
    return broken;
  }

  /** How many elements were read at most. */
  int known() {
    return read.size();
  }

  /** From 1 on; -1 when nobody read it. */
  int placeOf(String element) {
    return places.getOrDefault(element, -1);
  }

  /** The element of this place; null when nobody knows it. */
  String at(int place) {
    return place <= read.size() && place > 0 ? read.get(place - 1) : behind.get(place);
  }

  /** The first place behind this one whose element is known; 0 when there is none. */
  int after(int place) {
    if (place < read.size()) {
      return place + 1;
    }
    Integer next = behind.higherKey(place);
    return next == null ? 0 : next;
  }
}
