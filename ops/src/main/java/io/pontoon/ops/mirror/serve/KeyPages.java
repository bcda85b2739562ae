package io.pontoon.ops.mirror.serve;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.channel.ChannelFutureListener;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Database;
import io.pontoon.ops.backup.DumpFile;
import io.pontoon.ops.mirror.CutReader;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * Replies with some of the mirror's keys, as a string that holds a small dump. The dump passes
 * through a file, so a large value needs no heap, and a slow client does not hold the replay.
 */
@NullMarked
final class KeyPages {
  /** No further key is begun once a page has so many bytes. */
  private static final int PAGE_BYTES = 4 << 20;

  private static final int STEP_KEYS = 16;
  private static final int PAGE_STEPS = 64;

  private final DumpWriter dumps;

  KeyPages(DumpWriter dumps) {
    this.dumps = dumps;
  }

  /** Parses a subcommand's first argument. */
  static long number(Args args, long most) throws IOException {
    String text = args.text(1);
    if (!text.matches("[0-9]{1,18}") || Long.parseLong(text) > most) {
      throw new IOException(Connection.shown(text) + " is not a number from 0 to " + most);
    }
    return Long.parseLong(text);
  }

  static int database(Args args) throws IOException {
    return (int) number(args, Database.COUNT - 1);
  }

  static List<byte[]> keys(Args args) {
    return IntStream.range(2, args.count()).mapToObj(args::bytes).toList();
  }

  /** {@code SCAN cursor}: the page's field {@link CutReader#NEXT} is the next cursor. */
  CompletableFuture<byte[]> scan(CutReader state, Args args, Connection client) throws IOException {
    long first = number(args, Long.MAX_VALUE);
    return send(
        client,
        to -> {
          long cursor = state.scan(first, STEP_KEYS, to);
          for (int step = 1;
              cursor != 0 && step < PAGE_STEPS && to.position() < PAGE_BYTES;
              step++) {
            cursor = state.scan(cursor, STEP_KEYS, to);
          }
          return cursor;
        });
  }

  /** {@code DUMP database key...}: that field says how many of the keys the page covers. */
  CompletableFuture<byte[]> dump(CutReader state, Args args, Connection client) throws IOException {
    int database = database(args);
    List<byte[]> keys = keys(args);
    return send(
        client,
        to -> {
          int count = 0;
          for (; count < keys.size() && to.position() < PAGE_BYTES; count++) {
            state.dumpKeys(database, List.of(keys.get(count)), to);
          }
          return count;
        });
  }

  CompletableFuture<byte[]> functions(CutReader state, Connection client) throws IOException {
    return send(
        client,
        to -> {
          state.dumpFunctions(to);
          return 0;
        });
  }

  private CompletableFuture<byte[]> send(Connection client, DumpFile.Keys page) throws IOException {
    Slice file =
        dumps.write(to -> {
          to.about(CutReader.NEXT, Long.toString(page.write(to)));
          return 0;
        });
    CompletableFuture<byte[]> end = new CompletableFuture<>();
    var _ = end.whenComplete((_, _) -> dumps.delete(file));
    client.later(() -> {
      client.send(("$" + file.length() + "\r\n").getBytes(US_ASCII));
      send(client, file, 0, end);
    });
    return end;
  }

  private static void send(
      Connection client, Slice file, long from, CompletableFuture<byte[]> end) {
    if (from == file.length() || !client.channel().isActive()) {
      end.complete("\r\n".getBytes(US_ASCII));
      return;
    }
    Slice chunk = file.part(from, Feed.CHUNK_BYTES);
    try {
      client
          .channel()
          .writeAndFlush(chunk.message(client.channel()))
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE)
          .addListener(_ -> client.later(() -> send(client, file, from + chunk.length(), end)));
    } catch (IOException failed) {
      client.drop("cannot read " + file.file() + ": " + Connection.describe(failed));
      end.completeExceptionally(failed);
    }
  }
}
