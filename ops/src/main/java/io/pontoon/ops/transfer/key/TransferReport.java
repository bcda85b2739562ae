package io.pontoon.ops.transfer.key;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.NullMarked;

/** Counts what happened to the keys and commands of a transfer. Thread-safe. */
@NullMarked
public final class TransferReport {
  /** At most so many different reasons are listed for one outcome. */
  private static final int REASONS = 50;

  private enum Outcome {
    TAKEN(false, ""),
    EXECUTED(false, ""),
    EXPIRED(false, ""),
    COPIED_AGAIN(false, ""),
    COMPARED(false, ""),
    SKIPPED(false, "skipped as asked: "),
    NOT_COMPARED(false, "not compared: "),
    NOTE(false, "note: "),
    NOT_TAKEN(true, "NOT TAKEN: "),
    DIFFERENT(true, "DIFFERENT: "),
    INCOMPLETE(true, "INCOMPLETE: ");

    final boolean isProblem;
    final String heading;

    Outcome(boolean isProblem, String heading) {
      this.isProblem = isProblem;
      this.heading = heading;
    }
  }

  /** {@code count} stays 0 for a sentence that counts nothing. */
  private record Tally(LongAdder count, String example) {}

  private final Map<Outcome, Map<String, Tally>> tallies = new EnumMap<>(Outcome.class);
  private final List<TransferReport> parts = new CopyOnWriteArrayList<>();

  private volatile boolean countsKeys = true;

  public TransferReport() {
    for (Outcome outcome : Outcome.values()) {
      tallies.put(outcome, new ConcurrentHashMap<>());
    }
  }

  /** A report that counts as part of this one until it is {@link #discard discarded}. */
  public TransferReport part() {
    TransferReport part = new TransferReport();
    parts.add(part);
    return part;
  }

  /** The same, for keys that are written again: only its failures count. */
  public TransferReport partWithoutKeys() {
    TransferReport part = part();
    part.countsKeys = false;
    return part;
  }

  public void discardParts() {
    parts.clear();
  }

  /** Forgets work that is being done again. */
  public void discard(TransferReport part) {
    parts.remove(part);
  }

  private void count(Outcome outcome, String what, long count, Object example) {
    Map<String, Tally> all = tally(outcome);
    Tally tally = all.get(what);
    if (tally == null) {
      String reason = all.size() < REASONS ? what : "for other reasons";
      tally = all.computeIfAbsent(reason, unused -> new Tally(new LongAdder(), example.toString()));
    }
    tally.count.add(count);
  }

  private Map<String, Tally> tally(Outcome outcome) {
    return Objects.requireNonNull(tallies.get(outcome));
  }

  public void taken(String type) {
    if (countsKeys) {
      count(Outcome.TAKEN, type, 1, "");
    }
  }

  /** A key's deadline passed before it arrived. */
  public void expired() {
    count(Outcome.EXPIRED, "", countsKeys ? 1 : 0, "");
  }

  public void executed() {
    count(Outcome.EXECUTED, "", 1, "");
  }

  public void copiedAgain(long keys) {
    count(Outcome.COPIED_AGAIN, "", keys, "");
  }

  /** {@code what} continues a number, as in "3 keys of ..."; {@code example} may be empty. */
  public void notTaken(String what, Object example) {
    count(Outcome.NOT_TAKEN, what, 1, example);
  }

  /** Something that Pontoon cannot hold; it is a failure unless the user has asked to skip it. */
  public void unsupported(String what, Object example, boolean isSkipped) {
    count(isSkipped ? Outcome.SKIPPED : Outcome.NOT_TAKEN, what, 1, example);
  }

  public void compared(long keys) {
    count(Outcome.COMPARED, "", keys, "");
  }

  public void different(String what, Object example) {
    count(Outcome.DIFFERENT, what, 1, example);
  }

  public void notCompared(String what, Object example) {
    count(Outcome.NOT_COMPARED, what, 1, example);
  }

  public void note(String sentence) {
    count(Outcome.NOTE, sentence, 0, "");
  }

  public void noEvictMark() {
    note(
        "the source protects some keys from eviction (BLESS); Pontoon has no such mark, so its"
            + " maxmemory-policy applies to them too");
  }

  /** Records why Pontoon is not known to equal the source. */
  public void incomplete(String sentence) {
    count(Outcome.INCOMPLETE, sentence, 0, "");
  }

  private SortedMap<String, Tally> all(Outcome outcome) {
    SortedMap<String, Tally> sums = new TreeMap<>();
    List<Map<String, Tally>> sources = new ArrayList<>(List.of(tally(outcome)));
    parts.forEach(part -> sources.add(part.all(outcome)));
    for (Map<String, Tally> source : sources) {
      source.forEach((what, tally) ->
          sums.computeIfAbsent(what, unused -> new Tally(new LongAdder(), tally.example))
              .count
              .add(tally.count.sum()));
    }
    return sums;
  }

  private long sum(Outcome outcome) {
    return all(outcome).values().stream().mapToLong(tally -> tally.count.sum()).sum();
  }

  /** How many keys were taken. */
  public long keys() {
    return sum(Outcome.TAKEN);
  }

  public long commands() {
    return sum(Outcome.EXECUTED);
  }

  /** Whether nothing was left behind or found to differ. */
  public boolean isWhole() {
    return lines(true).isEmpty();
  }

  /** The end of a progress line: what was skipped, and the first problem. Empty if all is well. */
  public String problems() {
    List<String> problems = lines(true);
    long skipped = sum(Outcome.SKIPPED);
    return (skipped == 0 ? "" : "; " + shown(skipped) + " skipped as asked")
        + (problems.isEmpty() ? "" : "; " + problems.getFirst())
        + (problems.size() < 2 ? "" : "; and " + (problems.size() - 1) + " more");
  }

  private List<String> lines(boolean ofProblems) {
    List<String> lines = new ArrayList<>();
    for (Outcome outcome : Outcome.values()) {
      if (outcome.isProblem == ofProblems && !outcome.heading.isEmpty()) {
        all(outcome).forEach((what, tally) -> lines.add(outcome.heading + line(what, tally)));
      }
    }
    return lines;
  }

  private static String line(String what, Tally tally) {
    long count = tally.count.sum();
    return (count == 0 ? "" : shown(count) + " ")
        + what
        + (tally.example.isEmpty() ? "" : " (for example " + tally.example + ")");
  }

  public void print(PrintWriter out) {
    List<String> types = new ArrayList<>();
    all(Outcome.TAKEN).forEach((type, tally) -> types.add(line(type, tally)));
    if (keys() > 0 || all(Outcome.COMPARED).isEmpty()) {
      String list = types.isEmpty() ? "" : ": " + String.join(", ", types);
      out.println("taken: " + shown(keys()) + " keys" + list);
    }
    print(out, "then executed: %s commands%n", Outcome.EXECUTED);
    print(out, "read from the source again: %s keys%n", Outcome.COPIED_AGAIN);
    print(out, "expired before they arrived: %s%n", Outcome.EXPIRED);
    if (!all(Outcome.COMPARED).isEmpty()) {
      boolean isAlike = isWhole() && all(Outcome.NOT_COMPARED).isEmpty();
      out.println(
          "compared: " + shown(sum(Outcome.COMPARED)) + " keys" + (isAlike ? ", all alike" : ""));
    }
    lines(false).forEach(out::println);
    lines(true).forEach(out::println);
    out.flush();
  }

  private void print(PrintWriter out, String format, Outcome outcome) {
    if (sum(outcome) > 0) {
      out.printf(format, shown(sum(outcome)));
    }
  }

  public static String shown(long number) {
    return String.format(Locale.ROOT, "%,d", number);
  }
}
