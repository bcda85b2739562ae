package io.pontoon.router.command.backup;

import io.pontoon.common.acl.Users;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.env.Clock;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.protocol.archive.ArchiveReport;
import io.pontoon.common.protocol.archive.ArchiveRequest;
import io.pontoon.common.protocol.archive.ArchiveRun;
import io.pontoon.common.protocol.archive.LogMark;
import io.pontoon.common.protocol.archive.LogRange;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.transaction.MigrationPauses;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * {@code ARCHIVE}: the commands with which the archiver reads the groups' logs. One for each loop.
 */
@NullMarked
public final class ArchiveCommands {
  private static final long HOLD_NANOS_MIN = 25_000_000;
  private static final int VOIDS_BEFORE_PAUSE = 2;
  private static final int VOIDS_WITH_PAUSE = 40;
  private static final int VOIDS_OF_CYCLE = 80;
  private static final Failure SYNTAX = Failure.of("ERR syntax error");

  private final RouterLoop loop;
  private final Clock clock;
  private final Randomness randomness;
  private final String timelinePrefix;
  private long holdNanos = HOLD_NANOS_MIN;
  private int voidsInRow;

  /** {@code fork} is the value of {@code cluster.fork}. */
  public ArchiveCommands(RouterLoop loop, Clock clock, Randomness randomness, String fork) {
    this.timelinePrefix = timelinePrefix(fork);
    this.loop = loop;
    this.clock = clock;
    this.randomness = randomness;
  }

  /**
   * Returns the prefix for the timeline names of a forked cluster. The prefix is a hash of the
   * fork's name. A fork's data includes the timeline and the archiver run of the original cluster.
   * The prefix lets the fork tell its own timelines from inherited ones.
   */
  private static String timelinePrefix(String fork) {
    CRC32C hash = new CRC32C();
    hash.update(fork.getBytes(StandardCharsets.UTF_8));
    return fork.isEmpty() ? "" : HexFormat.of().toHexDigits((int) hash.getValue());
  }

  private boolean hasOwnTimeline(ClusterSettings settings) {
    return !settings.archiveTimeline().isEmpty()
        && settings.archiveTimeline().startsWith(timelinePrefix);
  }

  public void register(Handlers handlers) {
    handlers.bind("archive|start", request -> start(request.args(), request.reply()));
    handlers.bind("archive|stop", request -> stop(request.reply()));
    bindForRun(handlers, "archive|cut", (_, sink) -> cut(sink));
    bindForRun(handlers, "archive|read", this::read);
    bindForRun(handlers, "archive|stored", this::stored);
  }

  /**
   * Registers the handler of a command whose first argument must be the ID of the current archiver
   * run, as returned by ARCHIVE START.
   */
  private void bindForRun(Handlers handlers, String name, BiConsumer<Args, ReplySink> command) {
    handlers.bind(
        name,
        request -> {
          String run = request.args().text(1);
          String refusal =
              ArchiveRun.isId(run)
                  ? ArchiveRun.refusal(run, map().settings())
                  : "ERR invalid run ID; ARCHIVE START returns one";
          if (refusal == null && !hasOwnTimeline(map().settings())) {
            refusal = ArchiveRun.UNKNOWN + ", which was begun before this cluster was forked";
          }
          if (refusal == null) {
            command.accept(request.args(), request.reply());
          } else {
            request.reply().onError(Failure.of(refusal));
          }
        });
  }

  private ClusterMap map() {
    return loop.clusterClient().table().map();
  }

  private void start(Args args, ReplySink sink) {
    boolean isNew = args.count() == 2 && args.is(1, "NEW");
    if (args.count() > 1 && !isNew) {
      sink.onError(SYNTAX);
      return;
    }
    Function<ClusterSettings, List<String>> ids =
        before ->
            List.of(
                isNew || !hasOwnTimeline(before)
                    ? timelinePrefix
                        + HexFormat.of()
                            .toHexDigits(randomness.nextLong())
                            .substring(timelinePrefix.length())
                    : before.archiveTimeline(),
                ArchiveRun.newId(before, randomness.nextLong()));
    new RunChange(loop, ids, () -> reply(sink, this::writeRun), sink).request();
  }

  private void writeRun(RespWriter to) {
    to.array(3);
    to.bulk(map().settings().archiveTimeline());
    to.bulk(map().settings().archiveRun());
    to.bulk(MessageCodec.encode(map().configured(ClusterSettings.DEFAULTS).withUsers(Users.NONE)));
  }

  private void stop(ReplySink sink) {
    new RunChange(
            loop,
            before -> List.of(before.archiveTimeline(), ""),
            () -> reply(sink, RespWriter::ok),
            sink)
        .request();
  }

  private void cut(ReplySink sink) {
    new CutRound(
            loop,
            clock,
            holdNanos,
            result -> {
              holdNanos =
                  Math.clamp(
                      result.holdExpired() ? 2 * holdNanos : holdNanos - holdNanos / 8,
                      HOLD_NANOS_MIN,
                      ArchiveRequest.HOLD_NANOS_MAX);
              yieldMoves(result);
              reply(
                  sink,
                  to -> {
                    to.array(5);
                    to.bulk(MessageCodec.encode(result.cut()));
                    to.bulk(MessageCodec.encode(result.settings()));
                    to.bulk(result.failure());
                    to.integer(map().version());
                    to.bulk(MessageCodec.encode(BackupOptions.carried(map().settings())));
                  });
            })
        .begin();
  }

  /**
   * Pauses slot moves while attempts at a consistent cut keep failing. Moves load the leaders and
   * change the map, and either can invalidate a cut. The pause is lifted periodically, since the
   * cuts may be failing for another reason.
   */
  private void yieldMoves(CutRound.Result result) {
    voidsInRow = result.cut().consistent() ? 0 : voidsInRow + 1;
    if (voidsInRow >= VOIDS_BEFORE_PAUSE && voidsInRow % VOIDS_OF_CYCLE < VOIDS_WITH_PAUSE) {
      MigrationPauses.pauseAll(loop.clusterClient());
    }
  }

  private void read(Args args, ReplySink sink) {
    LogRange range;
    try {
      range =
          new LogRange(
              Integer.parseInt(args.text(2)),
              Long.parseLong(args.text(3)),
              Long.parseLong(args.text(4)),
              Integer.parseInt(args.text(5)));
    } catch (NumberFormatException notNumber) {
      range = LogRange.NONE;
    }
    if (range.group() <= GroupInfo.META
        || range.first() < 1
        || range.last() < range.first()
        || range.offset() < 0) {
      sink.onError(SYNTAX);
      return;
    }
    GroupInfo group = map().group(range.group());
    if (group != null) {
      new LogRead(loop, group, range, sink).askNext();
    } else if (range.group() < map().nextGroup()) {
      sink.onError(Failure.of(ArchiveRun.GROUP_GONE + ": " + range.group()));
    } else {
      sink.onError(
          Failure.of("TRYAGAIN this router does not know group " + range.group() + " yet"));
    }
  }

  /**
   * Forwards the archiver's progress report to the nodes. Each node gets only the archived log
   * positions of its own groups.
   */
  private void stored(Args args, ReplySink sink) {
    ArchiveReport report;
    try {
      report = MessageCodec.decode(ArchiveReport.class, Base64.getDecoder().decode(args.bytes(2)));
    } catch (IllegalArgumentException damaged) {
      sink.onError(SYNTAX);
      return;
    }
    Map<Integer, List<LogMark>> byNode = new HashMap<>();
    for (LogMark mark : report.stored()) {
      GroupInfo group = map().group(mark.group());
      if (group != null) {
        group
            .replicas()
            .forEach(replica ->
                byNode.computeIfAbsent(replica.node(), _ -> new ArrayList<>()).add(mark));
      }
    }
    for (NodeInfo node : map().nodes()) {
      ArchiveReport own = report.withStored(byNode.getOrDefault(node.id(), List.of()));
      loop.clusterClient()
          .admin()
          .archive()
          .send(
              node.id(), new ArchiveRequest(0, ArchiveRequest.Kind.STORED, 0, LogRange.NONE, own));
    }
    reply(sink, to -> to.integer(clock.wallMillis() + 1));
  }

  private static void reply(ReplySink sink, Consumer<RespWriter> content) {
    RespWriter to = new RespWriter(256);
    content.accept(to);
    sink.onReply(to.array(), 0, to.length());
  }
}
