package io.pontoon.ops.transfer;

import io.pontoon.ops.transfer.command.Replay;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * Inspects the commands of an AOF without executing them, as part of the first pass over the file.
 */
@NullMarked
final class AofSurvey implements Consumer<SourceCommand> {
  private final TransferReport report;
  private final boolean skips;
  private final Consumer<Key> named;
  private long database;
  private boolean hasCommands;
  private boolean hasDeadlines;
  private boolean deletesDocuments;
  private String ofAllKeys = "";

  /** {@code named} receives the keys of each command. */
  AofSurvey(ImportOptions options, TransferReport report, Consumer<Key> named) {
    this.report = report;
    this.skips = options.has(ImportOptions.Flag.SKIP_UNSUPPORTED);
    this.named = named;
  }

  @Override
  public void accept(SourceCommand command) {
    if (command.name().equals("SELECT")) {
      database = Math.max(0, command.number(1));
      return;
    } else if (command.isIgnored()) {
      return;
    }
    hasCommands = true;
    String unsupported = command.unsupported(database);
    if (unsupported != null) {
      // Commands that will be skipped are not reported here; they are counted later.
      if (!skips || !command.isSkippable(database)) {
        report.notTaken(unsupported, "");
      }
    } else if (command.spec() == null) {
      report.notTaken(command.name() + " commands, which Pontoon does not have", "");
    } else {
      hasDeadlines = hasDeadlines || command.setsDeadline();
      deletesDocuments |= Replay.of(command) == Replay.DELETES_DOCUMENTS;
      ofAllKeys = command.affectsAllKeys() ? command.name() : ofAllKeys;
      command.keys(database).forEach(named);
    }
  }

  boolean hasCommands() {
    return hasCommands;
  }

  /**
   * Whether the AOF has a command, such as FT.DROPINDEX, that may delete keys that it does not
   * name.
   */
  boolean deletesDocuments() {
    return deletesDocuments;
  }

  boolean hasDeadlines() {
    return hasDeadlines;
  }

  /**
   * The name of a command in the AOF that changes whole databases, such as FLUSHDB; empty if there
   * is none.
   */
  String ofAllKeys() {
    return ofAllKeys;
  }
}
