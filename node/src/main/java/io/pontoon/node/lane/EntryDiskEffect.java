package io.pontoon.node.lane;

import io.pontoon.node.command.DiskEffect;
import io.pontoon.node.migration.SlotChange;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.replica.SlotMigrations;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.StateMachine;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Finds what a leader's entries do to the disk, for a follower that is short of space. */
@NullMarked
final class EntryDiskEffect {
  private EntryDiskEffect() {}

  /** The worst effect of any section. */
  static DiskEffect of(List<Entry> entries, StateMachine machine) {
    DiskEffect worst = DiskEffect.FREES;
    LogPayload.Reader reader = new LogPayload.Reader();
    for (Entry entry : entries) {
      if (entry.kind() == Entry.Kind.COMMANDS) {
        for (reader.reset(entry.payload()); worst != DiskEffect.ADDS && reader.next(); ) {
          DiskEffect effect = ofSection(reader, entry.payload(), machine);
          worst = worst.compareTo(effect) < 0 ? effect : worst;
        }
      }
    }
    return worst;
  }

  private static DiskEffect ofSection(
      LogPayload.Reader reader, byte[] payload, StateMachine machine) {
    return switch (reader.kind()) {
      case LogPayload.BATCH -> machine.diskEffect(reader.commands());
      case LogPayload.SLOT ->
          SlotMigrations.diskEffect(SlotChange.decode(payload, reader.start(), reader.end()));
      case LogPayload.RULES -> DiskEffect.MOVES;
      default -> DiskEffect.FREES;
    };
  }
}
