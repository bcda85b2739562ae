package io.pontoon.ops.transfer;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.Words;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes a mirror's compaction rules and search definitions to a follower that is promoted. */
@NullMarked
final class Definitions {
  private static final String RULE_EXISTS = "already has a src rule";

  private Definitions() {}

  /**
   * Executes the commands, and fails at the first error other than that a definition exists.
   *
   * @param cut its marker is deleted first
   * @param beforeEach runs before each command
   */
  static void apply(
      List<List<byte[]>> commands, @Nullable FinalCut cut, Pipeline to, Runnable beforeEach) {
    if (cut != null && cut.marker() != null) {
      to.insist(Words.of("DEL", cut.marker()), true);
    }
    for (List<byte[]> command : commands) {
      beforeEach.run();
      Reply reply = to.insist(command, true);
      if (reply.isError()
          && !IndexWriter.isAlreadyDone(reply)
          && !reply.utf8().contains(RULE_EXISTS)) {
        throw new TransferException(
            "the definitions are incomplete, because %s gets: %s"
                .formatted(Words.keyword(command.getFirst()), reply.utf8()));
      }
    }
  }
}
