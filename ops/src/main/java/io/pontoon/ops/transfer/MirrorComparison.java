package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.transfer.Comparison.Seen;
import io.pontoon.ops.transfer.MirrorReader.Page;
import io.pontoon.ops.transfer.key.Functions;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Snapshots;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.ValueSummary;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/**
 * Compares a mirror with a follower, in both directions and while writes go on. A first pass holds
 * nothing, so it suspects every key that has just changed. Suspects are read again while both sides
 * are at the same batch.
 *
 * <p>The mirror dumps keys as it sends them: without compaction rules and skipped types, and in the
 * form for its followers' version. What a follower lacks by design is therefore no difference.
 */
@NullMarked
final class MirrorComparison {
  /** The differences among the first {@code count} of some keys. */
  private record Look(int count, Map<Key, String> differences) {}

  private final MirrorReader mirror;
  private final MirrorHold hold;
  private final KeyReader follower;
  private final TransferReport report;
  private final ImportOptions options;
  private final Messages messages;
  private final Set<Key> suspects = new LinkedHashSet<>();

  /** The mirror's keys whose names are too long to ask it for them. */
  private final KeySet longNames = new KeySet();

  private long compared;

  MirrorComparison(
      MirrorReader mirror,
      MirrorHold hold,
      KeyReader follower,
      TransferReport report,
      ImportOptions options,
      Messages messages) {
    this.mirror = mirror;
    this.hold = hold;
    this.follower = follower;
    this.report = report;
    this.options = options;
    this.messages = messages;
  }

  void run() {
    messages.say("comparing all keys");
    long cursor = 0;
    do {
      Page page = mirror.scan(cursor);
      Key.byDatabase(page.values.keySet())
          .forEach((database, names) -> compare(page, database, names));
      cursor = page.next;
    } while (cursor != 0);
    if (!options.has(ImportOptions.Flag.MERGE)) {
      for (int database : follower.databases()) {
        follower.scan(database, names -> findExtra(database, names));
      }
    }
    settle();
    if (!hasSameLibraries() && !hold.atOneBatch(this::hasSameLibraries)) {
      report.different("set of function libraries", "");
    }
    hold.release();
    report.compared(compared);
  }

  private void compare(Page page, int database, List<byte[]> names) {
    names.stream().filter(MirrorComparison::isLong).forEach(name -> longNames.add(database, name));
    differences(page, database, names).keySet().forEach(this::suspect);
    compared += names.size();
    showProgress();
  }

  private void findExtra(int database, List<byte[]> names) {
    if (database >= Database.COUNT) {
      names.forEach(name -> report.different(Snapshots.HIGH_DATABASE, new Key(database, name)));
      return;
    }
    names.stream()
        .filter(name -> isLong(name) && !longNames.contains(database, name))
        .forEach(name -> suspect(new Key(database, name)));
    mirror
        .lacking(database, names.stream().filter(name -> !isLong(name)).toList())
        .forEach(name -> suspect(new Key(database, name)));
    showProgress();
  }

  private static boolean isLong(byte[] name) {
    return name.length > MirrorReader.NAME_BYTES_MAX;
  }

  private void showProgress() {
    messages.progressIfDue(() -> TransferReport.shown(compared) + " keys compared");
  }

  private void suspect(Key key) {
    if (isLong(key.name())) {
      report.notCompared("keys that differ at first sight, and have names above 64 KiB", key);
      report.incomplete("some keys cannot be read again; stop the writers and compare again");
    } else if (suspects.add(key) && suspects.size() >= Comparison.SUSPECTS_MAX) {
      settle();
    }
  }

  /** A key must differ in two holds, because a time near a cutoff may fall on either side of it. */
  private void settle() {
    recheck(recheck(suspects).keySet()).forEach((key, what) -> report.different(what, key));
    suspects.clear();
  }

  private Map<Key, String> recheck(Set<Key> keys) {
    Map<Key, String> found = new LinkedHashMap<>();
    Key.byDatabase(keys)
        .forEach((database, names) -> {
          for (int at = 0; at < names.size(); ) {
            List<byte[]> rest = names.subList(at, names.size());
            Look look = hold.atOneBatch(() -> look(database, rest));
            found.putAll(look.differences);
            at += look.count;
            showProgress();
          }
        });
    hold.release();
    return found;
  }

  private Look look(int database, List<byte[]> names) {
    Page page = mirror.dump(database, names);
    int count = (int) page.next;
    return new Look(count, differences(page, database, names.subList(0, count)));
  }

  /** Reads these keys of the follower, and describes those that differ from the page. */
  private Map<Key, String> differences(Page page, int database, List<byte[]> names) {
    Seen[] followed = Comparison.look(follower, database, names, page.cutoff);
    Seen absent = new Seen(new ValueSummary(page.cutoff), -1);
    long due = Comparison.cutoff();
    Map<Key, String> found = new LinkedHashMap<>();
    for (int i = 0; i < names.size(); i++) {
      Key key = new Key(database, names.get(i));
      Seen sent = page.values.getOrDefault(key, absent);
      // Redis merges a t-digest's centroids whenever it reads or dumps it.
      boolean isDigest = sent.value().kind().equals(ModuleType.T_DIGEST.typeName());
      if (!sent.isAlike(followed[i], due)
          && !(isDigest && sent.differsOnlyInBookkeeping(followed[i]))) {
        found.put(key, sent.difference(followed[i]).replace("Pontoon", "the follower"));
      }
    }
    return found;
  }

  private boolean hasSameLibraries() {
    Functions followed = Functions.of(follower);
    if (followed.refusal() != null) {
      followed.reportRefusal(report, options.has(ImportOptions.Flag.SKIP_UNSUPPORTED));
      return true;
    }
    return mirror
        .libraries()
        .equals(
            followed.codes().values().stream().map(ByteBuffer::wrap).collect(Collectors.toSet()));
  }
}
