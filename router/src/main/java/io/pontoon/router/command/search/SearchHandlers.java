package io.pontoon.router.command.search;

import io.pontoon.common.command.CommandErrors;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Trait;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.SearchSetting;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.series.LabelCommands;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.Handler;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.search.Caller;
import io.pontoon.router.search.ConfigCommand;
import io.pontoon.router.search.PlannedPort;
import io.pontoon.router.search.SearchCommand;
import io.pontoon.router.search.SearchCommands;
import io.pontoon.router.search.SearchContext;
import io.pontoon.router.transaction.RetryDriver;
import io.pontoon.router.transaction.TransactionCoordinator;
import io.pontoon.router.transaction.plan.PlannedBatch;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Planner;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Runs FT commands and label queries for clients, and for their transactions and scripts. One for
 * each loop.
 */
@NullMarked
public final class SearchHandlers {
  private final RouterLoop loop;
  private final Routing routing;
  private final CommandSpec get;
  private final RetryDriver<PlannedTransaction> planned;
  private final SearchCommands commands;
  private final LabelCommands labels;

  public SearchHandlers(
      CommandTable table,
      RouterLoop loop,
      Routing routing,
      TransactionCoordinator coordinator,
      Randomness randomness) {
    this.loop = loop;
    this.routing = routing;
    this.get = table.find("get");
    this.planned = PlannedBatch.driver(coordinator);
    this.labels = new LabelCommands(table, loop, routing, planned);
    this.commands =
        new SearchCommands(
            new SearchContext(
                table,
                loop,
                loop.clients().cursors(),
                loop.clients().indexUses(),
                randomness,
                () -> loop.wallMicros() / 1000,
                planned::run));
  }

  public void register(Handlers handlers) {
    handlers.bindRest(
        row -> row.has(Trait.SEARCH) && !row.isInternal(),
        row -> request -> request.afterEarlier(this::run));
  }

  /** The client's later commands wait, so a query never sees a write that was sent after it. */
  private void run(Request own) {
    ReplySink sink = own.holdUntilReply();
    ClientSession session = own.session();
    if (LabelCommands.takes(own.spec())) {
      labels.run(own, caller(own.client(), session.database(), session.resp3()), sink);
      return;
    }
    commands.run(
        new ClientPort(own, routing, get, planned),
        caller(own.client(), session.database(), session.resp3()),
        own.spec(),
        own.args(),
        reply -> sink.onReply(reply, 0, reply.length));
  }

  /**
   * Returns a handler for CONFIG SET that sets the search options, which are stored in the search
   * catalog, and leaves all other options to {@code others}.
   */
  public Handler configSet(Handler others) {
    return request -> {
      Args args = request.args();
      boolean isOurs =
          args.count() % 2 == 1
              && IntStream.range(0, args.count() / 2)
                  .anyMatch(i -> isSearchOption(args.text(2 * i + 1)));
      if (isOurs && hasCatalog()) {
        runConfig(request, ConfigCommand::configSet);
      } else {
        others.run(request);
      }
    };
  }

  /**
   * Returns a handler for CONFIG GET that adds the search options to those of {@code others}. If
   * the search catalog cannot be read and the pattern also matches other options, the search
   * options are left out, because operators need the others during an outage too.
   */
  public Handler configGet(BiConsumer<Args, RespWriter> others) {
    return request -> {
      RespWriter out = new RespWriter(256).protocol(request.session().resp3());
      others.accept(request.args(), out);
      byte[] rest = out.toBytes();
      List<SearchSetting> ours = ConfigCommand.matching(request.args());
      if (ours.isEmpty() || !hasCatalog()) {
        request.answer(rest);
      } else if (ReplyScan.number(rest, 0) == 0) {
        runConfig(request, ConfigCommand.configGet(ours));
      } else {
        Request own = request.keep();
        own.client()
            .alone(
                own.reply(),
                sink ->
                    commands.options(
                        ours,
                        out.resp3(),
                        part -> {
                          byte[] reply = joined(rest, part);
                          sink.onReply(reply, 0, reply.length);
                        }));
      }
    };
  }

  /** See {@link SearchCommands#setOptions}. */
  public void setOptions(Map<SearchSetting, String> values, ReplySink sink) {
    commands.setOptions(values, sink);
  }

  /**
   * Passes the INFO fields about search indexes to {@code then}; no fields if the catalog cannot be
   * read within a short time.
   */
  public void describeIndexes(Consumer<Map<String, Object>> then) {
    if (hasCatalog()) {
      commands.describeIndexes(then);
    } else {
      then.accept(Map.of());
    }
  }

  private static boolean isSearchOption(String name) {
    return name.toLowerCase(Locale.ROOT).startsWith(SearchSetting.CONFIG_PREFIX);
  }

  private boolean hasCatalog() {
    RouteTable routes = loop.clusterClient().table();
    return routes != null && routes.map().effectiveVersion() >= ClusterVersion.MODULE_TYPES;
  }

  private static byte[] joined(byte[] rest, byte[] ours) {

    RespWriter out = new RespWriter(rest.length + ours.length).protocol(rest[0] == '%');
    out.map((int) (ReplyScan.number(rest, 0) + ReplyScan.number(ours, 0)) / (out.resp3() ? 1 : 2));
    for (byte[] map : List.of(rest, ours)) {
      int first = ReplyScan.afterLine(map, 0);
      out.raw(map, first, map.length - first);
    }
    return out.toBytes();
  }

  private void runConfig(Request request, SearchCommand handler) {
    Request own = request.keep();
    own.client()
        .alone(
            own.reply(),
            sink ->
                commands.run(
                    new ClientPort(own, routing, get, planned),
                    caller(own.client(), 0, own.session().resp3()),
                    own.spec(),
                    own.args(),
                    handler,
                    reply -> sink.onReply(reply, 0, reply.length)));
  }

  /**
   * Runs a search command within a MULTI block or a script. A failure of the cluster aborts the
   * entire block or script.
   */
  public void plan(
      Planner planner, Caller caller, CommandSpec spec, Args args, Consumer<byte[]> then) {
    if (LabelCommands.takes(spec)) {
      labels.plan(planner, caller, spec, args, then);
      return;
    }
    commands.run(
        new PlannedPort(planner, loop),
        caller,
        spec,
        args.copy(),
        reply -> {
          if (planner.isOver()) {
            return;
          }
          if (CommandErrors.isOfTheMoment(reply, 0, reply.length)) {
            planner.cancel(Failure.ofReply(reply, 0).text());
          } else {
            then.accept(reply);
          }
        });
  }

  public static Caller caller(ClientContext client, int database, boolean resp3) {
    return new Caller(
        client.state().userName(),
        client.state().permissions(),
        client.admission().memoryQuota(),
        database,
        resp3);
  }

  /** Called every 100 ms. */
  public void onTimer() {
    commands.onTimer();
  }
}
