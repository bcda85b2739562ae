package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Delays a live import's first write until every shard's snapshot has been checked, and then
 * decides whether the import may begin. Thread-safe.
 */
@NullMarked
final class Admission {
  private final ImportRun run;
  private final long keysBefore;

  /**
   * For each shard, the keys of its snapshot that Pontoon already has. Each set is filled by that
   * shard's thread.
   */
  private final Map<Integer, KeySet> existingByShard = new ConcurrentHashMap<>();

  private volatile String example = "";
  private volatile boolean hasBegun;
  private volatile boolean isOpen;
  private volatile boolean isExclusive;

  /** The caller should pause expiry first, so that the counted keys do not disappear. */
  Admission(ImportRun run) {
    this.run = run;
    this.keysBefore = run.has(ImportOptions.Flag.FLUSH) ? 0 : run.state().keys();
  }

  Survey survey(int shard, TransferReport report) {
    Endpoint target = keysBefore > 0 && !isOpen ? run.target().place() : null;
    KeySet existing = new KeySet();
    existingByShard.put(shard, existing);
    return new Survey(
        run.options(),
        report,
        target,
        key -> {
          example = existing.add(key.database(), key.name()) ? key.toString() : example;
        });
  }

  /**
   * Decides whether the import may begin. If so, it lets the shards load their snapshots and
   * returns true; otherwise it reports the reason.
   */
  boolean decide(BooleanSupplier isStopped) {
    KeySet existing = new KeySet();
    existingByShard.values().forEach(existing::addAll);
    existingByShard.clear();
    if (!run.report().isWhole()) {
      run.report().incomplete(Survey.REFUSED);
      return false;
    } else if (existing.size() > 0 && !run.options().overwrites()) {
      run.report()
          .incomplete(ImportRun.EXISTING.formatted(TransferReport.shown(existing.size()), example));
      return false;
    } else if (!run.beginLoad(isStopped)) {
      return false;
    }
    hasBegun = true;
    if (run.has(ImportOptions.Flag.FLUSH)) {
      run.state().flush();
    }
    run.reportForeignKeys(keysBefore - existing.size());
    isExclusive = keysBefore <= existing.size() && !run.has(ImportOptions.Flag.MERGE);
    isOpen = true;
    return true;
  }

  /** Whether Pontoon may have been changed, if only by a flush whose outcome is unknown. */
  boolean hasBegun() {
    return hasBegun;
  }

  boolean isOpen() {
    return isOpen;
  }

  /** Whether every key in Pontoon belongs to the import, so that all of them may be deleted. */
  boolean isExclusive() {
    return isExclusive;
  }
}
