package io.pontoon.ops.transfer.promote;

import io.pontoon.ops.archive.Times;
import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import io.pontoon.ops.source.SentinelLookup;
import io.pontoon.ops.source.SourceServer;
import io.pontoon.ops.source.Timer;
import io.pontoon.ops.transfer.Comparison;
import io.pontoon.ops.transfer.Destination;
import io.pontoon.ops.transfer.ImportOptions;
import io.pontoon.ops.transfer.MirrorReader;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Promotes a Redis or Valkey that follows a mirror. It stays a replica unless it is complete. */
@NullMarked
record WayBack(
    SourceServer follower, MirrorReader mirror, Endpoint from, long waitMillis, Messages messages) {
  private static final int POLL_MILLIS = 20;

  /** {@code report} receives the differences, and the definitions that are refused. */
  void run(Supplier<FinalCut> finalCut, TransferReport report, boolean compares) {
    FinalCut.now(mirror);
    if (!"slave".equals(follower.info("replication").get("role"))) {
      throw new TransferException(
          follower.endpoint().place()
              + " is no replica; check --server, or whether it is already promoted");
    }
    FinalCut cut = finalCut.get();
    await(cut);
    if (compares) {
      ImportOptions options =
          new ImportOptions(Set.of(), ImportOptions.of().tempDirectory(), waitMillis);
      new Comparison(report, options, messages)
          .withServer(SentinelLookup.none(from), new Destination(follower.endpoint(), 1));
      if (!report.isWhole()) {
        throw new TransferException(
            "the follower differs from the mirror, and stays a replica; let it load a new dump by"
                + " restarting the mirror");
      }
    }
    List<List<byte[]>> definitions = mirror.definitions();
    String skipped = mirror.info().getOrDefault("mirror_skipped_keys", "0");
    await(cut); // A follower that has begun to load a new dump has dropped its keys.
    Reply reply = follower.call("REPLICAOF", "NO", "ONE");
    if (reply.isError()) {
      throw new ServerException(
          follower.endpoint().place() + " answers REPLICAOF with", reply.utf8());
    }
    try (Pipeline to = new Pipeline(follower.endpoint())) {
      Definitions.apply(definitions, cut, to, report);
    } catch (IllegalStateException failed) {
      throw new TransferException(
          failed.getMessage()
              + ". The follower is promoted and has all keys; send it the output of MIRROR"
              + " DEFINITIONS",
          failed);
    }
    if (!skipped.equals("0")) {
      messages.say("warning: the mirror has left out keys of types that the follower lacks");
    }
    messages.say("promoted, with the writes up to " + Times.shown(cut.origin().cutTime()));
  }

  private void await(FinalCut cut) {
    for (Timer waited = new Timer(); waited.millis() < waitMillis; Timer.pause(POLL_MILLIS)) {
      SourceServer.Position at = follower.position();
      if (at != null
          && !at.hasLostMaster()
          && at.id().equals(cut.history())
          && at.offset() >= cut.offset()) {
        return;
      }
    }
    throw new TransferException(
        follower.endpoint().place()
            + " does not reach the mirror's last cut, and stays a replica; check INFO replication"
            + " there, and the mirror's log");
  }
}
