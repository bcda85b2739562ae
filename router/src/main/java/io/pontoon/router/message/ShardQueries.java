package io.pontoon.router.message;

import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.scatter.ScatterGather;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** PUBSUB SHARDCHANNELS and SHARDNUMSUB, over shard channels that live in their own slots. */
@NullMarked
final class ShardQueries {
  private ShardQueries() {}

  /**
   * Executes PUBSUB SHARDCHANNELS by asking every group. Each request is addressed to one slot that
   * the group owns. {@code pattern} is empty or holds one pattern.
   */
  static void channels(Requests requests, RouteTable routes, List<String> pattern, ReplySink sink) {
    ScatterGather parts = new ScatterGather().internal();
    BitSet asked = new BitSet();
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      if (!asked.get(routes.groupOf(slot))) {
        asked.set(routes.groupOf(slot));
        requests.toChannels(slot, "list_channels", ChannelKind.SHARD, pattern, parts.nextPart());
      }
    }
    parts.gather(replies -> answer(distinct(replies), sink), sink::onError);
  }

  /**
   * Merges the groups' lists of channels, and removes duplicates. A channel can be listed twice,
   * because a moving slot has its subscriptions in two groups.
   */
  private static RespWriter distinct(byte[][] replies) {
    Set<ByteBuffer> names = new LinkedHashSet<>();
    for (byte[] reply : replies) {
      int at = ReplyScan.afterLine(reply, 0);
      while (at < reply.length) {
        int end = ReplyScan.after(reply, at);
        names.add(ByteBuffer.wrap(reply, at, end - at));
        at = end;
      }
    }
    RespWriter to = new RespWriter(256);
    to.array(names.size());
    names.forEach(
        name -> to.raw(name.array(), name.arrayOffset() + name.position(), name.remaining()));
    return to;
  }

  static void subscribers(Requests requests, List<String> names, ReplySink sink) {
    ScatterGather parts = new ScatterGather().internal();
    for (String name : names) {
      int slot = Requests.slotOf(ChannelKind.SHARD, name, true);
      requests.toChannels(
          slot, "count_subscribers", ChannelKind.SHARD, List.of(name), parts.nextPart());
    }
    parts.gather(replies -> answer(pairs(replies), sink), sink::onError);
  }

  private static RespWriter pairs(byte[][] replies) {
    RespWriter to = new RespWriter(256);
    to.array(2 * replies.length);
    for (byte[] reply : replies) {
      int at = ReplyScan.afterLine(reply, 0);
      to.raw(reply, at, reply.length - at);
    }
    return to;
  }

  private static void answer(RespWriter reply, ReplySink sink) {
    sink.onReply(reply.array(), 0, reply.length());
  }
}
