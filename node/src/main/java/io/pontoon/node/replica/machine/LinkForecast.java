package io.pontoon.node.replica.machine;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.KeyHashes;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ReserveRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.TypeIndexes;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Predicts which keys of a reservation request may make the group refuse a command, because their
 * values link to other keys, as a time series does through a compaction rule. Such keys are not
 * reserved: the pipeline's later commands in other groups would overtake the refused command.
 *
 * <p>The prediction holds until the reserved batch is applied, because only a transaction can
 * change whether a command needs a link, and a leader reserves no key that a transaction locks.
 * Owned by the group's lane.
 */
@NullMarked
public final class LinkForecast {
  private final CommandTable table;
  private final Keyspace keyspace;
  private final Args args = new Args();
  private final KeyCursor cursor = new KeyCursor();
  private final CRC32C crc = new CRC32C();

  LinkForecast(CommandTable table, Keyspace keyspace) {
    this.table = table;
    this.keyspace = keyspace;
  }

  /**
   * Returns a predicate that tells, for a key's position in the request, whether the key's links
   * may make the group refuse a command.
   *
   * @param commands those of the request, which have passed the state machine's check
   */
  public IntPredicate of(
      ReserveRequest request, EncodedCommands commands, DataType.Period applied) {
    TypeIndexes indexes = keyspace.writer().indexes();
    if (!indexes.hasLinks()) {
      return _ -> false;
    }
    KeyHashes reaching = new KeyHashes(0);
    int at = commands.from();
    for (int i = 0; i < commands.count(); i++) {
      CommandSpec spec = table.byId(CommandCodec.id(commands.bytes(), at));
      at = CommandCodec.readArgs(commands.bytes(), at, commands.to(), args);
      for (cursor.reset(spec, args); cursor.next(); ) {
        int key = cursor.index();
        int access =
            KeyHashes.accessByName(crc, args.array(), args.offset(key), args.length(key), true);
        int linked = indexes.linkedKeys(access);
        // If several databases have a linked key of this name, assume that a link is needed. An
        // unapplied MOVE may replace the key by the one from another database.
        if (linked > 1 || (linked == 1 && needsLinks(spec, key, applied))) {
          reaching.add(access);
        }
      }
    }
    args.forget();
    return key ->
        request.hasCommands(key)
            ? reaching.conflicts(request.access(key))
            : indexes.linkedKeys(request.access(key)) > 0;
  }

  private boolean needsLinks(CommandSpec spec, int key, DataType.Period applied) {
    // Look up at the earliest possible time, because only a log entry may expire the key.
    long entry = keyspace.find(args.array(), args.offset(key), args.length(key), Long.MIN_VALUE);
    return entry == Keyspace.ABSENT
        || !DataTypes.of(keyspace, entry).needsNoLink(keyspace, entry, spec, args, key, applied);
  }
}
