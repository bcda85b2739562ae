package io.pontoon.ops.transfer.promote;

import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.index.IndexWriter;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes a mirror's compaction rules and search definitions to a follower that is promoted. */
@NullMarked
final class Definitions {
  private static final String RULE_EXISTS = "already has a src rule";

  private Definitions() {}

  /**
   * Executes all commands, and reports each error other than that a definition exists.
   *
   * @param cut its marker is deleted first
   */
  static void apply(
      List<List<byte[]>> commands, @Nullable FinalCut cut, Pipeline to, TransferReport report) {
    if (cut != null && cut.marker() != null) {
      to.insist(Words.of("DEL", cut.marker()), true);
    }
    for (List<byte[]> command : commands) {
      Reply reply = to.insist(command, true);
      if (reply.isError()
          && !IndexWriter.isAlreadyDone(reply)
          && !reply.utf8().contains(RULE_EXISTS)) {
        String name = new String(command.get(1), StandardCharsets.UTF_8);
        report.incomplete(
            "a definition is missing, because %s %s gets: %s"
                .formatted(Words.keyword(command.getFirst()), name, reply.utf8()));
      }
    }
  }
}
