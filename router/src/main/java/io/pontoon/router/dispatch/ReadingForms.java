package io.pontoon.router.dispatch;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;

/**
 * Commands that write with some arguments only, SORT and GEORADIUS with STORE: without, they are
 * sent as SORT_RO and GEORADIUS_RO, which need no place in the log.
 */
final class ReadingForms {
  private final CommandSpec[] byId;
  private final KeyCursor keys = new KeyCursor();

  ReadingForms(CommandTable table) {
    byId = new CommandSpec[table.rows().getLast().id() + 1];
    for (CommandSpec row : table.all()) {
      CommandSpec form = table.readingForm(row);
      boolean readsFirst = form != null && !row.keySpecs().getFirst().isWritten();
      byId[row.id()] = readsFirst ? form : null;
    }
  }

  /** The row that carries out this command: another one when nothing is written. */
  CommandSpec of(CommandSpec spec, Args args) {
    CommandSpec form = byId[spec.id()];
    if (form == null || !spec.accepts(args.count())) {
      return spec;
    }
    for (keys.reset(spec, args); keys.next(); ) {
      if (keys.spec().isWritten()) {
        keys.forget();
        return spec;
      }
    }
    return form;
  }
}
