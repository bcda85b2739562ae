package io.pontoon.ops.transfer.promote;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.MirrorReader;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.Words;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The cut of a mirror that a follower must have before its promotion.
 *
 * @param history the mirror's replication ID
 * @param offset an offset of that history which contains the cut
 * @param marker the key that has shown the cut to be complete, which the follower must delete
 */
@NullMarked
record FinalCut(Origin origin, String history, long offset, @Nullable String marker) {
  private static final int POLL_MILLIS = 50;

  /** Twice the default of {@code archive.interval}. */
  private static final int QUIET_MILLIS = 2_000;

  /** A marker that a failure leaves behind expires after so long. */
  private static final int MARKER_SECONDS = 3_600;

  private static FinalCut of(Map<String, String> info, @Nullable String marker) {
    return new FinalCut(
        Origin.parse(info.get(Origin.FIELD)),
        info.getOrDefault("master_replid", ""),
        number(info, "master_repl_offset"),
        marker);
  }

  private static long number(Map<String, String> info, String field) {
    return Long.parseLong(info.getOrDefault(field, "0"));
  }

  /** The mirror's present cut, which must be known. */
  static FinalCut now(MirrorReader mirror) {
    Map<String, String> info = mirror.info();
    if (!info.containsKey("mirror_ready") || !info.containsKey(Origin.FIELD)) {
      throw new TransferException("--from must name a mirror of release 0.8.0 or later");
    }
    return of(info, null);
  }

  /** Writes a marker to the mirror's cluster. A cut that has it has every earlier write. */
  static FinalCut afterWritesOf(Endpoint cluster, MirrorReader mirror, long millis) {
    String marker = "pontoon:promote:" + UUID.randomUUID();
    try (Pipeline to = new Pipeline(cluster)) {
      Reply reply = to.insist(Words.of("SET", marker, "", "EX", MARKER_SECONDS), true);
      if (reply.isError()) {
        throw new TransferException(cluster.place() + " answers SET with: " + reply.utf8());
      }
      Timer waited = new Timer();
      boolean hasArrived = false;
      while (!hasArrived && waited.millis() < millis) {
        Timer.pause(POLL_MILLIS);
        hasArrived = mirror.lacking(0, Words.of(marker)).isEmpty();
      }
      FinalCut cut = of(mirror.info(), marker);
      to.ask(Words.of("DEL", marker));
      if (!hasArrived || cut.origin.equals(Origin.UNKNOWN)) {
        throw new TransferException(
            "the writes of "
                + cluster.place()
                + " do not reach the mirror; check --cluster, its archiver and the mirror's log");
      }
      return cut;
    }
  }

  /** Waits until the mirror has asked the store again, and has found no newer cut for a while. */
  static FinalCut atEndOfArchive(MirrorReader mirror, long millis, Messages messages) {
    Timer quiet = new Timer();
    long cutTime = 0;
    long polls = 0;
    for (Timer waited = new Timer(); waited.millis() < millis; Timer.pause(POLL_MILLIS)) {
      Map<String, String> info = mirror.info();
      FinalCut cut = of(info, null);
      long asked = number(info, "mirror_idle_polls") + number(info, "mirror_store_errors");
      if (cut.origin.cutTime() != cutTime || cutTime == 0 || asked < polls) {
        cutTime = cut.origin.cutTime();
        polls = asked;
        quiet.reset();
      } else if (quiet.millis() >= QUIET_MILLIS && asked > polls + 1) {
        if (info.containsKey("mirror_store_error")) {
          messages.say(
              "warning: the archive may have later writes: " + info.get("mirror_store_error"));
        }
        return cut;
      }
    }
    throw new TransferException(
        cutTime == 0
            ? "the mirror is still loading; wait for it, or leave out --from"
            : "the mirror still gets new cuts; stop the old cluster's archiver, or name that"
                + " cluster with --cluster");
  }
}
