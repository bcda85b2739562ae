package io.pontoon.ops.transfer;

import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.source.KeyReader;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.KeySet;
import io.pontoon.ops.transfer.key.ModuleTransfer;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** One pass that copies the links between keys, such as compaction rules, which DUMP omits. */
@NullMarked
final class LinkCopy {
  private final KeyReader source;
  private final KeyReader target;
  private final KeyWriter writer;
  private final KeySet foreign;
  private final TransferReport report;
  private long differences;

  /** {@code foreign} has the keys that are no part of the import. */
  LinkCopy(
      KeyReader source, KeyReader target, KeyWriter writer, KeySet foreign, TransferReport report) {
    this.source = source;
    this.target = target;
    this.writer = writer;
    this.foreign = foreign;
    this.report = report;
  }

  /** Returns the number of keys whose links differed. */
  long run() {
    for (ModuleType type : ModuleType.values()) {
      ModuleTransfer transfer = ModuleTransfer.of(type);
      if (transfer.linksCommand().isPresent()) {
        for (int database : source.databases().headSet(Database.COUNT)) {
          target.scanType(database, type.typeName(), page -> copy(transfer, database, page));
        }
      }
    }
    return differences;
  }

  private void copy(ModuleTransfer transfer, int database, List<byte[]> page) {
    List<byte[]> names = page.stream().filter(name -> !foreign.contains(database, name)).toList();
    String command = transfer.linksCommand().orElseThrow();
    List<Reply> theirs = source.each(database, names, command);
    List<Reply> ours = target.each(database, names, command);
    for (int i = 0; i < names.size(); i++) {
      if (!theirs.get(i).isError() && !ours.get(i).isError()) {
        send(
            new Key(database, names.get(i)),
            transfer.relink(names.get(i), theirs.get(i), ours.get(i)));
      }
    }
  }

  /** An error may come from a key that is still stale, so the next pass tries again. */
  private void send(Key key, List<List<byte[]>> commands) {
    differences += commands.isEmpty() ? 0 : 1;
    for (List<byte[]> command : commands) {
      Reply reply = writer.call(key, command);
      if (reply.isError()) {
        report.note(
            "Pontoon has answered " + Words.keyword(command.getFirst()) + " with: " + reply.utf8());
      }
    }
  }
}
