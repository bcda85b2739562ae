package io.pontoon.router.search;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.search.catalog.SearchCatalog;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The handlers of all FT commands. One for each loop. */
@NullMarked
public final class SearchCommands {
  private final SearchContext context;
  private final Map<Integer, SearchCommand> handlers = new TreeMap<>();

  /** For each idempotent command, by ID, the prefix of the error that is replaced with OK. */
  private final Map<Integer, String> harmless = new TreeMap<>();

  public SearchCommands(SearchContext context) {
    this.context = context;
    bind("ft.create", IndexCommands::create);
    bind("ft.alter", IndexCommands::alter);
    bind("ft.dropindex", IndexCommands::dropIndex);
    bind("ft.drop", IndexCommands::drop);
    bind("ft.aliasadd", IndexCommands::addAlias);
    bind("ft.aliasupdate", IndexCommands::updateAlias);
    bind("ft.aliasdel", IndexCommands::deleteAlias);
    bindIdempotent("ft._createifnx", IndexCommands::create, IndexCommands.EXISTS);
    bindIdempotent("ft._alterifnx", IndexCommands::alter, "Duplicate field in schema");
    bindIdempotent("ft._dropindexifx", IndexCommands::dropIndex, SearchCall.UNKNOWN_INDEX);
    bindIdempotent("ft._dropifx", IndexCommands::drop, SearchCall.UNKNOWN_INDEX);
    bindIdempotent("ft._aliasaddifnx", IndexCommands::addAlias, IndexCommands.ALIAS_EXISTS);
    bindIdempotent("ft._aliasdelifx", IndexCommands::deleteAlias, IndexCommands.NO_ALIAS);
    bind("ft._list", IndexCommands::list);
    bind("ft.info", InfoCommand::run);
    bind("ft.search", QueryCommands::search);
    bind("ft.get", DocumentCommands::get);
    bind("ft.mget", DocumentCommands::getMany);
    bind("ft.del", DocumentCommands::delete);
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

  private void bindIdempotent(String name, SearchCommand handler, String error) {
    bind(name, handler);
    harmless.put(context.table.find(name).id(), "-" + error);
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
    String error = harmless.get(spec.id());
    run(
        port,
        caller,
        spec,
        args,
        handler,
        reply ->
            done.accept(
                error != null && ByteStrings.of(reply).startsWith(error)
                    ? ByteStrings.bytes("+OK\r\n")
                    : reply));
  }

  /** Runs a command with the given handler, instead of one of the registered FT handlers. */
  public void run(
      SearchPort port,
      Caller caller,
      CommandSpec spec,
      Args args,
      SearchCommand handler,
      Consumer<byte[]> done) {
    new SearchCall(context, port, caller, spec, args, handler, done).start();
  }

  /** Passes on the options of search as CONFIG GET gives them; none if they cannot be read soon. */
  public void options(List<SearchSetting> wanted, boolean resp3, Consumer<byte[]> then) {
    context.catalog.readSoon(catalog ->
        then.accept(
            ConfigCommand.values(
                    context,
                    catalog.isEmpty() ? List.of() : wanted,
                    catalog.orElse(SearchCatalog.EMPTY),
                    resp3)
                .toBytes()));
  }

  /** Sets options to normalized values, without a client. */
  public void setOptions(Map<SearchSetting, String> values, ReplySink sink) {
    context.own.run(_ -> call -> ConfigCommand.set(call, values), sink);
  }

  public void describeIndexes(Consumer<Map<String, Object>> then) {
    context.catalog.readSoon(catalog ->
        then.accept(
            catalog.isEmpty()
                ? Map.of()
                : Map.of("search_number_of_indexes", catalog.get().indexes().size())));
  }

  /** Called every 100 ms. */
  public void onTimer() {
    context.onTimer();
  }
}
