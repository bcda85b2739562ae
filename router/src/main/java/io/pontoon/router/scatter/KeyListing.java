package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.ScanRange;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.cluster.reply.ReplySink;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One KEYS, as scans of all slot ranges at once. Slots that a group no longer serves are requested
 * from their new owner, so each slot is listed exactly once however many slots migrate meanwhile.
 */
@NullMarked
final class KeyListing {
  /** The most consecutive rounds without progress. Each waits for a new map or 10 ms. */
  private static final int STALLS_MAX = 1000;

  private final CommandSpec scan;
  private final List<byte[]> options;
  private final Submitter submitter;
  private final ReplySink sink;
  private final HeldReplies account;
  private final List<byte[]> found = new ArrayList<>();
  private List<ScanRange> missing = List.of();

  /** The revision of the prefix rules under which {@link #found} was listed. */
  private long revision = -1;

  private int stalls;

  KeyListing(CommandSpec scan, byte[] pattern, Submitter submitter, ReplySink sink) {
    this.scan = scan;
    this.options =
        List.of(bytes("MATCH"), pattern, bytes("COUNT"), bytes(Long.toString(Long.MAX_VALUE)));
    this.submitter = submitter;
    this.account = HeldReplies.forParts(submitter.large(), sink.consumer());
    this.sink = account.releasedAfter(sink);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** Sends the next round. */
  void ask() {
    ClusterClient client = submitter.clusterClient();
    RouteTable table = client.table();
    if (revision != table.map().rules().revision()) {
      revision = table.map().rules().revision();
      found.clear();
      account.trimTo(0);
      missing = List.of(new ScanRange(0, Slots.COUNT, table.slotsEpoch()));
    }
    int[] groups = submitter.groups();
    List<SlotRange> asked = new ArrayList<>();
    for (ScanRange each : missing) {
      asked.addAll(SlotRange.of(table, groups, each.from(), each.endSlot(), Slots.COUNT));
    }
    long kept = account.heap();
    Runnable again =
        () -> {
          account.trimTo(kept);
          stalled();
        };
    ScatterGather parts = new ScatterGather().countedIn(account).restartWhenMoved(again);
    asked.forEach(each -> parts.send(submitter, each.group(), scan, each.args(options), 0));
    parts.gather(replies -> take(asked, replies), sink::onError);
  }

  private void take(List<SlotRange> asked, byte[][] replies) {
    missing = new ArrayList<>();
    boolean advanced = false;
    for (int i = 0; i < replies.length; i++) {
      ScanRange range = asked.get(i).range();
      int reached = (int) ScanReply.cursor(replies[i]);
      if (reached > range.from()) {
        advanced = true;
        found.add(replies[i]);
      }
      if (reached < range.end()) {
        missing.add(new ScanRange(reached, range.endSlot(), range.epoch()));
      }
    }
    if (missing.isEmpty()) {
      ReplyComposer reply = new ReplyComposer(new RespWriter(512));
      ScanReply.writeKeys(found, reply);
      reply.sendTo(sink);
    } else if (advanced) {
      stalls = 0;
      ask();
    } else {
      stalled();
    }
  }

  private void stalled() {
    if (++stalls > STALLS_MAX) {
      sink.onError(Failure.of(FanOut.MIGRATING));
    } else {
      submitter.clusterClient().mapIsStale();
      submitter.clusterClient().later(this::ask);
    }
  }
}
