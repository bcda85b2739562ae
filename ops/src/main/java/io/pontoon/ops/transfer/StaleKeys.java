package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.ops.transfer.command.Defaults;
import io.pontoon.ops.transfer.command.Replay;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.Messages;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * Decides which keys a live import copies again at its end, because replaying the source's writes
 * has not reproduced them. While writes are replayed it tracks types, not keys: a write can reach
 * keys that it does not name, a key can be renamed or merged into another, and some writes are not
 * replicated at all. A comparison then finds the keys. Any thread may report writes; only the
 * import's own thread adds and reads keys.
 */
@NullMarked
final class StaleKeys {
  private static final Pattern LASTING_ERRORS =
      Pattern.compile("(?s)(OOM|NOPERM|NOAUTH) .*|.*(unknown command|cluster version).*");

  private final Defaults defaults;
  private final Messages messages;

  /** The kinds of writes that have been replayed, except {@link Replay#EXACT}. */
  private final Set<Replay> replayed = ConcurrentHashMap.newKeySet();

  /**
   * The data types for which a differing key is copied again, instead of being reported as a
   * failure.
   */
  private final Set<String> repairable = ConcurrentHashMap.newKeySet();

  /**
   * The repairable types in which a difference is expected, and which must therefore be compared.
   */
  private final Set<String> suspected = ConcurrentHashMap.newKeySet();

  private final KeySet keys = new KeySet();

  /** The stale keys whose complete state is available only from a snapshot. */
  private final KeySet partial = new KeySet();

  StaleKeys(Defaults defaults, Messages messages) {
    this.defaults = defaults;
    this.messages = messages;
  }

  /**
   * Records that the source's snapshot has a value of this type. Some types can change at the
   * source without a replicated write.
   */
  void loaded(ModuleType type) {
    if (type == ModuleType.VECTOR_SET) {
      suspect(type.typeName(), Replay.VECTOR_UPDATES);
    } else if (type == ModuleType.CUCKOO) {
      repairable.add(type.typeName()); // CF.LOADCHUNK may have begun before the snapshot.
    }
  }

  /** Notes a write of the replication stream. */
  void received(SourceCommand command) {
    Replay replay = Replay.of(command);
    if (replay.isExact() || suspected.contains(replay.type())) {
      return;
    }
    if (replayed.add(replay)) {
      repairable.add(replay.type());
      defaults.gap(replay).ifPresent(why -> suspect(replay.type(), why));
    }
    replay.gap(command).ifPresent(why -> suspect(replay.type(), why));
  }

  /**
   * Records a write that is not replayed because its slot has moved. The keys that the write names
   * are read from the source instead. Time series that are linked to those keys are not read, so
   * they may differ.
   */
  void notReplayed(SourceCommand command) {
    if (Replay.of(command) == Replay.SERIES) {
      linksMayDiffer();
    }
  }

  /**
   * Records that a time series in a moved slot was read from the source without the series that it
   * links to, which may therefore differ.
   */
  void linksMayDiffer() {
    suspect(Replay.SERIES.type(), "a slot has moved");
  }

  /**
   * Records that Pontoon has refused a replayed write. Returns whether copying keys again at the
   * end will repair that.
   */
  boolean refused(String name, Replay replay, String error) {
    if (replay.isExact()) {
      // The source's ts-compaction-policy creates keys that Pontoon lacks until the end of the
      // import. A RENAME of such a key fails in Pontoon, and the final copy repairs that.
      return name.startsWith("RENAME")
          && error.equals("ERR no such key")
          && suspected.contains(Replay.SERIES.type());
    } else if (isLasting(error)) {
      return false;
    }
    suspect(replay.type(), "Pontoon answers " + name + " with: " + error);
    return true;
  }

  /**
   * Whether the error is caused by the cluster's state or the user's permissions, and not by the
   * key's value.
   */
  static boolean isLasting(String error) {
    return LASTING_ERRORS.matcher(error).matches();
  }

  private void suspect(String type, String why) {
    repairable.add(type);
    if (suspected.add(type)) {
      messages.say(
          "note: keys of the type %s are compared at the switch, and copied again if they differ, because %s"
              .formatted(type, why));
    }
  }

  /**
   * The data types whose keys must be compared. {@code now} holds freshly read CONFIG options. They
   * may have changed unnoticed during the import, because CONFIG SET is not replicated.
   */
  Set<String> suspectedTypes(Defaults now) {
    replayed.forEach(replay -> now.gap(replay).ifPresent(why -> suspect(replay.type(), why)));
    return Set.copyOf(suspected);
  }

  /**
   * Whether a difference between the source's key and Pontoon's is a known effect of replaying
   * writes, so that copying the key repairs it.
   */
  boolean explains(Comparison.Seen theirs, Comparison.Seen ours) {
    return theirs.differsOnlyInBookkeeping(ours) || repairable.contains(theirs.value().kind());
  }

  /** Whether the key may differ in a way that no comparison sees. */
  boolean isUnverifiable(Comparison.Seen theirs) {
    return theirs.value().hasUnknownLinks() && suspected.contains(theirs.value().kind());
  }

  void add(Key key) {
    keys.add(key.database(), key.name());
  }

  void addPartial(Key key) {
    add(key);
    partial.add(key.database(), key.name());
  }

  boolean contains(Key key) {
    return keys.contains(key.database(), key.name());
  }

  boolean isPartial(Key key) {
    return partial.contains(key.database(), key.name());
  }

  boolean isEmpty() {
    return keys.size() == 0;
  }

  int partialCount() {
    return partial.size();
  }
}
