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
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** The subcommands of {@code MIRROR}. Each runs on the replay thread, while it is at a cut. */
@NullMarked
final class MirrorSubcommands {
  private static final int WAIT_SECONDS = 60;
  private static final byte[] NO_CUT =
      Connection.reply(
          to ->
              to.error(
                  "TRYAGAIN the mirror was busy or between cuts for "
                      + WAIT_SECONDS
                      + " s; see INFO mirror"));

  /** Writes a reply. The replay is held until it returns; {@code args} begin with its name. */
  @FunctionalInterface
  private interface Action {
    void run(MirrorState state, Args args, RespWriter to) throws IOException;
  }

  /** A subcommand, and the range of its arguments after its name. */
  private record Row(int least, int most, Action action) {}

  private static final Map<String, Row> ROWS =
      new TreeMap<>(Map.of("DEFINITIONS", new Row(0, 0, (state, _, to) -> definitions(state, to))));

  private final ReplayThread replay;

  MirrorSubcommands(ReplayThread replay) {
    this.replay = replay;
  }

  void execute(Args args, Connection client) {
    String name = args.text(0).toUpperCase(Locale.ROOT);
    Row row = ROWS.get(name);
    if (row == null) {
      client.error(
          "ERR unknown subcommand %s; MIRROR has %s"
              .formatted(Connection.shown(args.text(0)), String.join(", ", ROWS.keySet())));
    } else if (args.count() - 1 < row.least || args.count() - 1 > row.most) {
      client.error(
          "ERR wrong number of arguments for 'mirror|%s' command"
              .formatted(name.toLowerCase(Locale.ROOT)));
    } else {
      Args kept = args.copy();
      client.await(
          replay
              .atCut(state -> reply(row, state, kept))
              .completeOnTimeout(NO_CUT, WAIT_SECONDS, TimeUnit.SECONDS));
    }
  }

  private static byte[] reply(Row row, MirrorState state, Args args) throws IOException {
    RespWriter reply = new RespWriter(256);
    row.action.run(state, args, reply);
    return reply.toBytes();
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
