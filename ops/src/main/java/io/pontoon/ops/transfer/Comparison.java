package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.source.Source;
import io.pontoon.ops.source.SourceException;
import io.pontoon.ops.source.SourceLayout;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.key.Functions;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.ValueSummary;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compares the keys of a source with Pontoon's, in both directions. While the source is in use, a
 * key counts as different only if it stays the same at the source and still differs.
 */
@NullMarked
public final class Comparison {
  /** A longer value is read in pages, because parsing a dump takes several times its size. */
  private static final long DUMP_BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

  private static final int ROUNDS = 8;

  /** A key is different after so many rounds in which it did not change at the source. */
  private static final int STRIKES = 3;

  private static final int ROUND_MILLIS = 100;
  static final int SUSPECTS_MAX = 20_000;

  /** Deadlines may differ by so much: the cluster has a clock of its own. */
  private static final int TOLERANCE_MILLIS = 1_000;

  static final String ONLY_HERE = "keys that only Pontoon has";
  static final String CHANGING = "keys that kept changing at the source";
  static final String BOOKKEEPING =
      "streams with other deliveries, consumers or counters, or sketches with other estimates";

  /** A key as one side has it; {@code expireAt}: ms since 1970, or -1. */
  record Seen(ValueSummary value, long expireAt) {
    /** A key that expires before {@code cutoff} may be gone on the other side. */
    boolean isAlike(Seen other, long cutoff) {
      if (value.isAbsent() || other.value.isAbsent() || (isDue(cutoff) && other.isDue(cutoff))) {
        return (value.isAbsent() || isDue(cutoff))
            && (other.value.isAbsent() || other.isDue(cutoff));
      }
      return value.isAlike(other.value) && hasSameTtl(other);
    }

    /** Whether only links, or state that Redis does not replicate, are different. */
    boolean differsOnlyInBookkeeping(Seen other) {
      return value.hasSameContent(other.value) && !value.isAlike(other.value) && hasSameTtl(other);
    }

    private boolean hasSameTtl(Seen other) {
      return (expireAt < 0) == (other.expireAt < 0)
          && Math.abs(expireAt - other.expireAt) <= TOLERANCE_MILLIS;
    }

    private boolean isDue(long cutoff) {
      return expireAt >= 0 && expireAt < cutoff;
    }

    /** How Pontoon's differs from this one, continuing a number. */
    String difference(Seen ours) {
      if (value.isAbsent() || ours.value.isAbsent()) {
        return value.isAbsent() ? ONLY_HERE : "keys that Pontoon lacks";
      }
      if (!value.hasSameContent(ours.value)) {
        return "keys with another value";
      }
      if (!value.hasSameLinks(ours.value)) {
        return "keys with other links, such as compaction rules and their open buckets";
      }
      return hasSameTtl(ours) ? BOOKKEEPING : "keys with another TTL";
    }
  }

  private final TransferReport report;
  private final ImportOptions options;
  private final Messages messages;

  /** Keys that have differed, and in how many rounds. */
  private final Map<Key, Integer> suspects = new LinkedHashMap<>();

  /** Keys that changed during every round. */
  private final Set<Key> changing = new LinkedHashSet<>();

  /** Receives the keys that the running import must copy again; null without such an import. */
  private @Nullable StaleKeys stale;

  private BooleanSupplier catchUp = () -> true;
  private Runnable tick = () -> {};
  private long compared;
  private boolean isBegun;

  public Comparison(TransferReport report, ImportOptions options, Messages messages) {
    this.report = report;
    this.options = options;
    this.messages = messages;
  }

  /**
   * For a comparison beside a running import.
   *
   * @param wait returns true when the writes that the source has executed are in Pontoon
   * @param everySecond keeps the import going
   * @param stale receives the keys that differ because the replay cannot reproduce them
   */
  Comparison beside(BooleanSupplier wait, Runnable everySecond, StaleKeys stale) {
    this.stale = stale;
    tick = everySecond;
    catchUp = wait;
    return this;
  }

  /** Compares a server, or its whole cluster, without an import. */
  public void withServer(SentinelLookup server, Destination target) {
    try (Source from = Source.discover(server);
        KeyReader source = new KeyReader(from, options.retryMillis());
        KeyReader ours = new KeyReader(Source.single(target.place()), options.retryMillis())) {
      if (from.isMirror()) {
        try (MirrorReader mirror = new MirrorReader(server.firstMaster(), options.retryMillis());
            MirrorHold hold = new MirrorHold(mirror, target.place(), options.retryMillis())) {
          new MirrorComparison(mirror, hold, ours, report, options, messages).run();
        }
        return;
      }
      SourceLayout before = SourceLayout.of(from);
      compare(source, ours);
      if (!finish(source, ours)) {
        report.incomplete("the source is being written to; stop the writers and compare again");
      }
      SourceLayout after = SourceLayout.of(from);
      before.requireSameMasters(after, report::incomplete);
      if (before.isMigrating() || after.isMigrating()) {
        report.incomplete("the source is migrating a slot; finish that and compare again");
      }
    }
  }

  /** Why a comparison could not read this side; null if it could. */
  static @Nullable String missingRight(KeyReader side, ImportOptions options) {
    try {
      side.requireReadable();
      String functions = Functions.of(side).refusal();
      return functions == null || options.has(ImportOptions.Flag.SKIP_UNSUPPORTED)
          ? null
          : "FUNCTION LIST is answered with: " + functions + "; allow +function|list";
    } catch (SourceException e) {
      return e.getMessage();
    }
  }

  /** Fails before the first key is written if the final comparison could not read this side. */
  static void requireRights(KeyReader side, ImportOptions options) {
    String refusal = missingRight(side, options);
    if (refusal != null) {
      throw new TransferException(
          "nothing was imported, because the final comparison would fail: "
              + refusal
              + ", or import unverified with --skip-compare");
    }
  }

  /** Goes through all keys; {@link #finish} must follow. */
  void compare(KeyReader source, KeyReader target) {
    isBegun = true;
    messages.say("comparing all keys");
    report.compared(0);
    for (int database : source.databases()) {
      source.scan(database, page -> compare(source, target, database, page));
    }
    if (!options.has(ImportOptions.Flag.MERGE)) {
      scanTarget(
          source,
          target,
          (key, isAtSource) -> {
            if (!isAtSource) {
              suspect(source, target, key);
            }
            showProgress();
          });
    }
    settle(source, target);
  }

  /** Goes through the source's keys of some types; {@link #finish} must follow. */
  void compareTypes(KeyReader source, KeyReader target, Set<String> types) {
    messages.say("comparing the keys of the types " + String.join(", ", new TreeSet<>(types)));
    for (int database : source.databases().headSet(Database.COUNT)) {
      source.scan(
          database,
          page -> {
            List<String> found = source.types(database, page);
            IntStream wanted =
                IntStream.range(0, page.size()).filter(i -> types.contains(found.get(i)));
            compare(source, target, database, wanted.mapToObj(page::get).toList());
          });
    }
  }

  private void compare(KeyReader source, KeyReader target, int database, List<byte[]> page) {
    if (database < Database.COUNT) {
      different(source, target, database, page)
          .forEach(name -> suspect(source, target, new Key(database, name)));
      report.compared(page.size());
      compared += page.size();
    } else if (!options.has(ImportOptions.Flag.SKIP_UNSUPPORTED)) {
      page.forEach(name -> report.different(Snapshots.HIGH_DATABASE, new Key(database, name)));
    }
    showProgress();
  }

  private void showProgress() {
    if (messages.isProgressDue()) {
      tick.run();
      messages.progress(TransferReport.shown(compared) + " keys compared");
    }
  }

  private void suspect(KeyReader source, KeyReader target, Key key) {
    suspects.putIfAbsent(key, 0);
    if (suspects.size() >= SUSPECTS_MAX) {
      settle(source, target);
    }
  }

  /**
   * Looks once more at the keys that kept changing; the writers may have stopped by now. Returns
   * whether every key has been decided.
   */
  boolean finish(KeyReader source, KeyReader target) {
    changing.forEach(key -> suspects.put(key, 0));
    changing.clear();
    settle(source, target);
    changing.forEach(key -> report.notCompared(CHANGING, key));
    if (isBegun) {
      Functions.of(source)
          .compareWith(
              Functions.of(target), report, options.has(ImportOptions.Flag.SKIP_UNSUPPORTED));
    }
    return changing.isEmpty();
  }

  /** Passes on each of Pontoon's keys, and whether the source has one of that name. */
  static void scanTarget(KeyReader source, KeyReader target, BiConsumer<Key, Boolean> to) {
    Set<Integer> atSource = source.databases();
    for (int database = 0; database < Database.COUNT; database++) {
      int number = database;
      target.scan(
          number,
          page -> {
            List<String> types = atSource.contains(number) ? source.types(number, page) : null;
            for (int i = 0; i < page.size(); i++) {
              to.accept(
                  new Key(number, page.get(i)), types != null && !types.get(i).equals("none"));
            }
          });
    }
  }

  /** The keys that differ at one look. */
  List<byte[]> different(KeyReader source, KeyReader target, int database, List<byte[]> names) {
    long cutoff = cutoff();
    Seen[] theirs = lookWithLinks(source, database, names, cutoff);
    Seen[] ours = lookWithLinks(target, database, names, cutoff);
    long due = Math.max(cutoff, cutoff() - TOLERANCE_MILLIS);
    return IntStream.range(0, names.size())
        .filter(i -> !isAlike(new Key(database, names.get(i)), theirs[i], ours[i], due))
        .mapToObj(names::get)
        .toList();
  }

  private boolean isAlike(Key key, Seen theirs, Seen ours, long cutoff) {
    if (theirs.value.isUnsupported()) {
      return options.has(ImportOptions.Flag.SKIP_UNSUPPORTED);
    } else if (stale != null && stale.isUnverifiable(theirs)) {
      stale.addPartial(key);
      return true;
    } else if (theirs.isAlike(ours, cutoff)) {
      if (theirs.value.hasUnknownLinks() || ours.value.hasUnknownLinks()) {
        report.note("compaction rules were not compared; allow +ts.info +ts.get on both sides");
      }
      return true;
    } else if (stale != null && stale.explains(theirs, ours)) {
      stale.add(key);
      return true;
    }
    return false;
  }

  static long cutoff() {
    return Clock.system().wallMillis() + TOLERANCE_MILLIS;
  }

  /** Also reads the keys' links, which a server shows only with further commands. */
  static Seen[] lookWithLinks(KeyReader at, int database, List<byte[]> names, long cutoff) {
    Seen[] seen = look(at, database, names, cutoff);
    List<String> types = Arrays.stream(seen).map(each -> each.value.kind()).toList();
    KeyCopy.links(at, database, names, types).forEach((i, links) -> seen[i].value.setLinks(links));
    return seen;
  }

  static Seen[] look(KeyReader at, int database, List<byte[]> names, long cutoff) {
    Seen[] seen = new Seen[names.size()];
    // Only the summaries are kept: the values of all these keys may not fit in memory.
    at.dump(
        database,
        names,
        DUMP_BYTES_MAX,
        (i, dump, expireAt) -> seen[i] = new Seen(ValueSummary.of(dump, cutoff), expireAt));
    for (int i = 0; i < seen.length; i++) {
      if (seen[i].value.isTooLong()) {
        ValueSummary value = ValueSummary.ofPages(cutoff);
        new PagedValue(at, new Key(database, names.get(i))).read(value);
        seen[i] = new Seen(value, seen[i].expireAt);
      }
    }
    return seen;
  }

  /** Decides about the suspects. */
  private void settle(KeyReader source, KeyReader target) {
    for (int round = 0; round < ROUNDS && !suspects.isEmpty(); round++) {
      Timer.pause(ROUND_MILLIS);
      Key.byDatabase(List.copyOf(suspects.keySet()))
          .forEach((database, names) -> recheck(source, target, database, names));
    }
    for (Key key : suspects.keySet()) {
      if (changing.size() < SUSPECTS_MAX) {
        changing.add(key);
      } else {
        report.notCompared(CHANGING, key);
      }
    }
    suspects.clear();
  }

  private void recheck(KeyReader source, KeyReader target, int database, List<byte[]> names) {
    long cutoff = cutoff();
    Seen[] before = lookIfExists(source, database, names, cutoff);
    boolean isLevel = catchUp.getAsBoolean();
    Seen[] ours = lookWithLinks(target, database, names, cutoff);
    Seen[] after = lookIfExists(source, database, names, cutoff);
    for (int i = 0; i < names.size(); i++) {
      Key key = new Key(database, names.get(i));
      boolean isStable = before[i].isAlike(after[i], 0);
      if (isAlike(key, before[i], ours[i], cutoff) || isAlike(key, after[i], ours[i], cutoff)) {
        suspects.remove(key);
      } else if (isLevel && isStable && suspects.merge(key, 1, Integer::sum) >= STRIKES) {
        suspects.remove(key);
        report.different(after[i].difference(ours[i]), key);
      }
    }
  }

  /** The source may not have the database at all. */
  private static Seen[] lookIfExists(
      KeyReader source, int database, List<byte[]> names, long cutoff) {
    if (source.databases().contains(database)) {
      return lookWithLinks(source, database, names, cutoff);
    }
    Seen[] absent = new Seen[names.size()];
    Arrays.fill(absent, new Seen(new ValueSummary(cutoff), -1));
    return absent;
  }
}
