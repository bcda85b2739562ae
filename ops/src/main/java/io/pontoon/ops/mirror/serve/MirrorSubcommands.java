package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.ops.mirror.MirrorState;
import io.pontoon.ops.shell.Words;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The subcommands of {@code MIRROR}. Each runs on the replay thread, while it is at a cut. */
@NullMarked
final class MirrorSubcommands {
  private static final int WAIT_SECONDS = 60;
  private static final byte[] NO_CUT =
      Connection.reply(to ->
          to.error(
              "TRYAGAIN the mirror was busy or between cuts for "
                  + WAIT_SECONDS
                  + " s; see INFO mirror"));

  /** The longest hold, so that a tool that has died delays the followers only briefly. */
  private static final int HOLD_MILLIS_MAX = 30_000;

  /**
   * Begins a reply, and returns the rest of it. The replay is held until the method returns; {@code
   * args} begin with the subcommand's name.
   */
  @FunctionalInterface
  private interface Action {
    CompletableFuture<byte[]> run(MirrorState state, Args args, Connection client)
        throws IOException;
  }

  /** A subcommand, and the range of its arguments after its name. */
  private record Row(int least, int most, Action action) {}

  private final Map<String, Row> rows = new TreeMap<>();
  private final ReplayThread replay;

  MirrorSubcommands(ReplayThread replay, DumpWriter dumps) {
    this.replay = replay;
    KeyPages pages = new KeyPages(dumps);
    int any = Integer.MAX_VALUE;
    rows.put("DEFINITIONS", new Row(0, 0, (state, _, _) -> reply(to -> definitions(state, to))));
    rows.put("SCAN", new Row(1, 1, pages::scan));
    rows.put("DUMP", new Row(2, any, pages::dump));
    rows.put("FUNCTIONS", new Row(0, 0, (state, _, client) -> pages.functions(state, client)));
    rows.put("EXISTS", new Row(2, any, (state, args, _) -> exists(state, args)));
    rows.put("HOLD", new Row(1, 1, (_, args, _) -> hold(args)));
  }

  void execute(Args args, Connection client) {
    String name = args.text(0).toUpperCase(Locale.ROOT);
    Row row = rows.get(name);
    if (row == null) {
      client.error(
          "ERR unknown subcommand %s; MIRROR has %s"
              .formatted(Connection.shown(args.text(0)), String.join(", ", rows.keySet())));
    } else if (args.count() - 1 < row.least || args.count() - 1 > row.most) {
      client.error(
          "ERR wrong number of arguments for 'mirror|%s' command"
              .formatted(name.toLowerCase(Locale.ROOT)));
    } else {
      Args kept = args.copy();
      @SuppressWarnings("FutureReturnValueIgnored") // The inner future is composed below.
      CompletableFuture<CompletableFuture<byte[]>> begun =
          replay
              .atCut(state -> run(row, state, kept, client))
              .completeOnTimeout(
                  CompletableFuture.completedFuture(NO_CUT), WAIT_SECONDS, TimeUnit.SECONDS);
      CompletableFuture<byte[]> rest = begun.thenCompose(Function.identity());
      var _ = rest.whenComplete((_, _) -> begun.cancel(false));
      client.await(rest);
    }
  }

  private static CompletableFuture<byte[]> run(
      Row row, MirrorState state, Args args, Connection client) {
    try {
      return row.action.run(state, args, client);
    } catch (IOException failed) {
      return reply(to -> to.error("ERR " + Connection.describe(failed)));
    }
  }

  private static CompletableFuture<byte[]> reply(Consumer<RespWriter> content) {
    return CompletableFuture.completedFuture(Connection.reply(content));
  }

  /** {@code HOLD milliseconds} stops the replay at this cut, and {@code HOLD 0} resumes it. */
  private CompletableFuture<byte[]> hold(Args args) throws IOException {
    long millis = KeyPages.number(args, HOLD_MILLIS_MAX);
    if (millis == 0) {
      replay.release();
    } else {
      replay.hold(millis);
    }
    return reply(RespWriter::ok);
  }

  /** {@code EXISTS database key...} replies with 1 or 0 for each key. */
  private static CompletableFuture<byte[]> exists(MirrorState state, Args args) throws IOException {
    List<Boolean> found = state.hasKeys(KeyPages.database(args), KeyPages.keys(args));
    return reply(to -> {
      to.array(found.size());
      found.forEach(exists -> to.integer(exists ? 1 : 0));
    });
  }

  /** One string for each command, which redis-cli prints as a line that it can also execute. */
  private static void definitions(MirrorState state, RespWriter to) {
    List<List<byte[]>> commands = state.definitions();
    to.array(commands.size());
    for (List<byte[]> command : commands) {
      to.bulk(command.stream().map(MirrorSubcommands::quoted).collect(Collectors.joining(" ")));
    }
  }

  private static String quoted(byte[] word) {
    String text = new String(word, ISO_8859_1);
    return text.matches("[\\w.:-]+") ? text : '"' + Words.escaped(text) + '"';
  }
}
