package io.pontoon.ops.archive.restore;

import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.node.recover.RecoveryPlan;
import io.pontoon.node.recover.SurvivingGroup;
import io.pontoon.node.replica.OfflineReplica;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.transaction.Transactions;
import io.pontoon.ops.archive.ArchiveException;
import io.pontoon.ops.archive.Flush;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Times;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The state of all groups at one cut. Each group is replayed twice, first to plan the recovery and
 * then to export its keys, so only one group is loaded at a time. The last group of the first pass
 * is kept for the second.
 */
@NullMarked
public final class Replay implements AutoCloseable {
  private final Spool spool;
  private final Cut cut;
  private final @Nullable Flush flush;
  private final Consumer<String> progress;
  private final Map<Integer, Manifest.Part> parts = new TreeMap<>();
  private @Nullable RecoveryPlan plan;
  private @Nullable OfflineReplica kept;

  /** {@code flush} is the flush that follows the cut, or null. */
  Replay(Spool spool, Cut cut, @Nullable Flush flush, Consumer<String> progress) {
    this.spool = spool;
    this.cut = cut;
    this.flush = flush;
    this.progress = progress;
    Manifest manifest = spool.base().manifest();
    manifest.parts().forEach(part -> parts.put(part.group(), part));
  }

  public Cut cut() {
    return cut;
  }

  public String cluster() {
    return spool.base().manifest().cluster();
  }

  /**
   * Decides which group each slot's keys are taken from, and whether each open transaction commits
   * or aborts.
   */
  public RecoveryPlan plan() throws IOException {
    RecoveryPlan made = replayed();
    if (cut.consistent() && !hasAllSlots()) {
      throw ArchiveException.refused(
          "no group has %d of the slots at %s, so that point is incomplete; choose another with --at"
              .formatted(made.lostSlots().cardinality(), Times.shown(cut.time())));
    }
    return made;
  }

  boolean hasAllSlots() throws IOException {
    return replayed().lostSlots().isEmpty();
  }

  private RecoveryPlan replayed() throws IOException {
    if (plan == null) {
      List<SurvivingGroup> groups = new ArrayList<>();
      for (LogMark mark : cut.marks()) {
        close();
        kept = load(mark, "replaying");
        groups.add(SurvivingGroup.of(mark.group(), 0, kept, _ -> true));
      }
      plan = new RecoveryPlan(spool.files().map(), groups);
    }
    return plan;
  }

  /**
   * Writes the options and the keys, and returns the number of keys. Expiry times are postponed by
   * {@code shiftMillis}.
   */
  public long export(RdbWriter to, long shiftMillis) throws IOException {
    RecoveryPlan decided = plan();
    Transactions.Id dropped =
        flush == null ? null : new Transactions.Id(flush.loop(), flush.number());
    long keys = 0;
    ClusterSettings ofGroups = ClusterSettings.DEFAULTS;
    for (LogMark mark : cut.marks().reversed()) {
      try (OfflineReplica replica = kept != null ? kept : load(mark, "replaying again")) {
        kept = null;
        progress.accept("writing the keys of group " + mark.group());
        replica.commit(id -> !id.equals(dropped) && decided.transactions().getOrDefault(id, false));
        replica.commit(decided.rules());
        ofGroups = ofGroups.newer(replica.settings());
        keys += replica.export(decided.slots(mark.group()), to, shiftMillis);
      }
    }
    to.options(BackupOptions.at(spool.optionsAt(cut.time()), ofGroups));
    progress.accept("verifying the dump");
    return keys;
  }

  /** The digest of one group's state at the log index in {@code mark}. */
  public Digest digest(LogMark mark) throws IOException {
    try (OfflineReplica replica = load(mark, "replaying")) {
      return replica.digest();
    }
  }

  /** Replays one group up to the log index in {@code mark}. The caller closes the replica. */
  OfflineReplica load(LogMark mark, String verb) throws IOException {
    OfflineReplica replica = spool.files().emptyReplica(mark.group());
    boolean loaded = false;
    try {
      Manifest.Part part = parts.get(mark.group());
      if (part != null) {
        progress.accept("loading the base of group " + mark.group());
        spool.files().load(part, replica);
      }
      apply(replica, mark, verb);
      loaded = true;
      return replica;
    } catch (IllegalArgumentException | IllegalStateException unknown) {
      throw BaseFiles.unreplayable(mark.group(), unknown);
    } finally {
      if (!loaded) {
        replica.close();
      }
    }
  }

  private void apply(OfflineReplica replica, LogMark mark, String verb) throws IOException {
    int offset = flush == null ? 0 : flush.offset();
    long first = replica.index();
    long last = offset > 0 ? mark.index() + 1 : mark.index();
    if (first < last) {
      spool.read(
          mark.group(),
          (index, payload) -> {
            if (index == replica.index() + 1) {
              replica.apply(index > mark.index() ? LogPayload.before(payload, offset) : payload);
            }
            if (index % 1024 == 0) {
              progress.accept(
                  String.format(
                      Locale.ROOT,
                      "%s group %d: %,d of %,d entries",
                      verb,
                      mark.group(),
                      index - first,
                      last - first));
            }
            return index < last;
          });
    }
    if (replica.index() != last) {
      throw BaseFiles.lacksEntry(mark.group(), replica);
    }
  }

  @Override
  public void close() {
    if (kept != null) {
      kept.close();
      kept = null;
    }
  }
}
