package io.pontoon.router.command.backup;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.BackupOptions;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest.Kind;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.BackupFiles;
import io.pontoon.router.request.BackupMeters;
import io.pontoon.router.request.Handlers;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.Routing;
import io.pontoon.router.transaction.Endings;
import io.pontoon.router.transaction.backup.BackupCut;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * {@code BACKUP}: saves all keys in a file of this machine, or lends the groups' snapshots to a
 * program that fetches them piece by piece. Nothing of that is kept here, so each command may come
 * on another connection. One for each loop.
 */
public final class BackupCommands {
  private static final String NOWHERE =
      "ERR this process cannot save backups: backup.dir is not set. Use 'pontoon backup' instead";

  /** So long who asks for a piece waits when the snapshot is not written yet. */
  private static final long LATER_NANOS = 1_000_000_000;

  private static final long AGAIN_NANOS = 20_000_000;

  private final RouterLoop loop;
  private final BackupCut cut;

  public BackupCommands(CommandTable table, RouterLoop loop, Endings endings) {
    this.loop = loop;
    this.cut = new BackupCut(table, loop, endings);
  }

  public void register(Handlers handlers) {
    for (String name : List.of("backup|path", "backup|begin", "backup|read", "backup|end")) {
      handlers.bind(name, request -> run(request.spec(), request.args(), request.reply()));
    }
  }

  /** Executes a command, whose arguments begin with the subcommand. */
  private void run(CommandSpec spec, Args args, ReplySink sink) {
    if (loop.clusterClient().table() == null) {
      sink.onError(Failure.of(Routing.NO_MAP));
      return;
    }
    ClusterMap map = loop.clusterClient().table().map();
    switch (spec.name()) {
      case "backup|path" -> save(args.text(1), sink);
      case "backup|begin" -> cut.take(new Begun(map, loop.clients().backupMeters(), sink));
      case "backup|read" -> read(args, sink);
      default -> end(args, map, sink);
    }
  }

  private void save(String file, ReplySink sink) {
    BackupFiles files = loop.clients().backupFiles();
    if (files == null) {
      sink.onError(Failure.of(NOWHERE));
      return;
    }
    files.save(
        file,
        summary ->
            onLoop(() -> {
              RespWriter to = new RespWriter(256);
              to.bulk(summary);
              reply(to, sink);
            }),
        failure -> onLoop(() -> sink.onError(failure)));
  }

  private void onLoop(Runnable task) {
    loop.scheduler()
        .execute(() -> {
          loop.wake();
          task.run();
        });
  }

  private static void reply(RespWriter reply, ReplySink sink) {
    sink.onReply(reply.array(), 0, reply.length());
  }

  /**
   * Its reply: the backup's name, the cluster's, how long clients waited, the parts, the options.
   */
  private record Begun(ClusterMap map, BackupMeters meters, ReplySink sink)
      implements BackupCut.Receiver {
    @Override
    public void taken(BackupCut.Cut taken) {
      RespWriter to = new RespWriter(4096);
      to.array(5);
      to.bulk(String.format("%016x%016x", taken.loop(), taken.number()));
      to.bulk(map.cluster());
      to.integer(taken.heldNanos() / 1_000);
      to.array(taken.parts().size());
      for (BackupPart part : taken.parts()) {
        to.bulk(MessageCodec.encode(part));
      }
      to.bulk(MessageCodec.encode(BackupOptions.carried(map.settings())));
      reply(to, sink);
    }

    @Override
    public void failed(String error) {
      meters.failed();
      sink.onError(Failure.of(error));
    }
  }

  private void read(Args args, ReplySink sink) {
    String name = args.text(1);
    String part = args.text(2);
    String offset = args.text(3);
    if (!isName(name)
        || !part.matches("[0-9]{1,9}@[0-9]{1,9}")
        || !offset.matches("-1|[0-9]{1,18}")) {
      sink.onError(Failure.of("ERR syntax error"));
      return;
    }
    int group = Integer.parseInt(part.substring(0, part.indexOf('@')));
    int node = Integer.parseInt(part.substring(part.indexOf('@') + 1));
    Piece piece =
        new Piece(
            node,
            group,
            Long.parseUnsignedLong(name.substring(0, 16), 16),
            Long.parseUnsignedLong(name.substring(16), 16),
            Long.parseLong(offset),
            loop.now() + LATER_NANOS);
    ask(piece, sink);
  }

  /**
   * What is wanted of a snapshot.
   *
   * @param offset -1 for its size and fingerprint
   * @param until so long it is awaited
   */
  private record Piece(int node, int group, long loop, long number, long offset, long until) {
    private boolean opens() {
      return offset < 0;
    }
  }

  private void ask(Piece piece, ReplySink sink) {
    loop.clusterClient()
        .admin()
        .askForBackup(
            piece.node,
            piece.group,
            piece.loop,
            piece.number,
            piece.opens() ? Kind.OPEN : Kind.READ,
            piece.offset,
            reply -> {
              if (reply.status() == BackupReply.Status.LATER && loop.clockNow() < piece.until) {
                loop.scheduler().schedule(() -> ask(piece, sink), AGAIN_NANOS);
              } else if (reply.status() == BackupReply.Status.LATER
                  && !loop.clusterClient().nodes().isUp(piece.node)) {
                sink.onError(gone(piece, "its node cannot be reached"));
              } else {
                answer(piece, reply, sink);
              }
            });
  }

  /** Nil means: ask again soon. */
  private static void answer(Piece piece, BackupReply reply, ReplySink sink) {
    RespWriter to = new RespWriter(reply.bytes().length + 64);
    switch (reply.status()) {
      case DONE -> {
        if (piece.opens()) {
          ByteBuffer facts = ByteBuffer.wrap(reply.bytes());
          to.array(2);
          to.integer(facts.getLong());
          to.integer(facts.getLong());
        } else {
          to.bulk(reply.bytes());
        }
        reply(to, sink);
      }
      case LATER -> {
        to.nil();
        reply(to, sink);
      }
      case GONE, REFUSED ->
          sink.onError(
              gone(
                  piece,
                  "its node was restarted, its replica was moved, or it was not read for two"
                      + " minutes"));
    }
  }

  private static Failure gone(Piece piece, String why) {
    return Failure.of(
        BackupReply.SNAPSHOT_GONE
            + piece.group
            + " for this backup has expired: "
            + why
            + ". Start a new backup");
  }

  private void end(Args args, ClusterMap map, ReplySink sink) {
    String name = args.text(1);
    boolean saved = args.count() == 3 && args.is(2, "SAVED");
    if (!isName(name) || (args.count() > 2 && !saved)) {
      sink.onError(Failure.of("ERR syntax error"));
      return;
    }
    if (saved) {
      loop.clients().backupMeters().saved();
    } else {
      loop.clients().backupMeters().failed();
    }
    long backupLoop = Long.parseUnsignedLong(name.substring(0, 16), 16);
    long number = Long.parseUnsignedLong(name.substring(16), 16);
    for (GroupInfo group : map.groups()) {
      for (GroupInfo.ReplicaInfo replica : group.replicas()) {
        if (replica.node() != GroupInfo.ReplicaInfo.NOWHERE) {
          cut.end(backupLoop, number, group.id(), replica.node());
        }
      }
    }
    RespWriter to = new RespWriter(16);
    to.ok();
    reply(to, sink);
  }

  private static boolean isName(String word) {
    return word.matches("[0-9a-f]{32}");
  }
}
