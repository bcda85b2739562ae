package io.pontoon.ops.transfer;

import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** What the commands of an AOF would do; part of the first pass over it. */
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
      if (!skips || !command.isSkippable(database)) { // else it is counted when it is skipped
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

  /** Whether a command may delete keys that it does not name. */
  boolean deletesDocuments() {
    return deletesDocuments;
  }

  boolean hasDeadlines() {
    return hasDeadlines;
  }

  /** The name of a command that changes whole databases; empty if there is none. */
  String ofAllKeys() {
    return ofAllKeys;
  }
}
