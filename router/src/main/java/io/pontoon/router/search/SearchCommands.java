package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The handlers of all FT commands. One for each loop. */
@NullMarked
public final class SearchCommands {
  private final SearchContext context;
  private final Map<Integer, SearchCommand> handlers = new TreeMap<>();

  public SearchCommands(SearchContext context) {
    this.context = context;
    bind("ft.create", IndexCommands::create);
    bind("ft.alter", IndexCommands::alter);
    bind("ft.dropindex", IndexCommands::dropIndex);
    bind("ft.drop", IndexCommands::drop);
    bind("ft.aliasadd", IndexCommands::addAlias);
    bind("ft.aliasupdate", IndexCommands::updateAlias);
    bind("ft.aliasdel", IndexCommands::deleteAlias);
    bind("ft._list", IndexCommands::list);
    bind("ft.info", InfoCommand::run);
    bind("ft.search", QueryCommands::search);
    bind("ft.aggregate", AggregateCommand::run);
    bind("ft.profile", ProfileCommand::run);
    bind("ft.cursor", CursorCommand::run);
    bind("ft.hybrid", HybridCommand::run);
    bind("ft.synupdate", SynonymCommands::update);
    bind("ft.syndump", SynonymCommands::dump);
    bind("ft.dictadd", DictionaryCommands::add);
    bind("ft.dictdel", DictionaryCommands::delete);
    bind("ft.dictdump", DictionaryCommands::dump);
    bind("ft.spellcheck", SpellCheckCommand::run);
    bind("ft.tagvals", QueryCommands::tagValues);
    bind("ft.explain", QueryCommands::explain);
    bind("ft.explaincli", QueryCommands::explainInLines);
    bind("ft.config", ConfigCommand::run);
  }

  private void bind(String name, SearchCommand handler) {
    handlers.put(context.table.find(name).id(), handler);
  }

  /**
   * Runs a command with the trait SEARCH; {@code args} are kept, and {@code done} takes the reply.
   */
  public void run(
      SearchPort port, Caller caller, CommandSpec spec, Args args, Consumer<byte[]> done) {
    SearchCommand handler =
        handlers.getOrDefault(
            spec.id(), call -> call.fail("ERR " + spec.title() + " is not supported"));
    run(port, caller, spec, args, handler, done);
  }

  /** The same with a handler for a command of another kind. */
  public void run(
      SearchPort port,
      Caller caller,
      CommandSpec spec,
      Args args,
      SearchCommand handler,
      Consumer<byte[]> done) {
    new SearchCall(context, port, caller, spec, args, handler, done).start();
  }

  /** Every 100 ms. */
  public void onTimer() {
    context.onTimer();
  }
}
