package io.pontoon.ops.mirror.follow;

import io.pontoon.common.rdb.CuckooHeader;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.node.command.sketch.SketchType;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.ops.transfer.key.Words;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Sends the items of a call on a filter or a count-min sketch. Followers hash and displace them as
 * Pontoon does, but have their own limits.
 */
@NullMarked
final class ItemRule implements CallRules.Rule {
  /** With the default {@code cf-max-expansions}, a filter of so many layers refuses additions. */
  private static final int CUCKOO_LAYERS_MAX = 32;

  private final RecordedCall call;
  private final int cellBefore;
  private final @Nullable CuckooHeader cuckooBefore;

  ItemRule(RecordedCall call) {
    this.call = call;
    cellBefore = call.x.keyspace.valueLength(call.entry());
    cuckooBefore = cuckoo();
  }

  private @Nullable CuckooHeader cuckoo() {
    return call.holds(ValueType.SKETCH)
        ? SketchType.cuckooHeader(call.x.keyspace, call.entry())
        : null;
  }

  @Override
  public boolean send() {
    // A Bloom filter's cell grows with a new layer, whose size depends on the platform's logarithm.
    if (call.x.keyspace.valueLength(call.entry()) != cellBefore
        || hasRefusedItem()
        || meetsCuckooLimit()) {
      return false;
    }
    if (call.name().contains(".insert")) {
      // The options only describe a new filter, but a follower would check them by its settings.
      Args args = call.x.args;
      List<byte[]> words = Words.of(call.x.spec().title(), call.key());
      IntStream.range(call.find("ITEMS", 1), args.count()).forEach(i -> words.add(args.bytes(i)));
      call.sendWords(words);
    } else {
      call.sendUnchanged();
    }
    return true;
  }

  private boolean hasRefusedItem() {
    byte[] reply = call.reply();
    String refusal = call.name().equals("cf.insert") && call.x.reply.resp3() ? "f" : "-1";
    return reply[call.replyAt()] == '*'
        && Arrays.stream(ReplyScan.elements(reply, call.replyAt()))
            .anyMatch(
                at -> ReplyScan.isError(reply, at) || ReplyScan.text(reply, at).equals(refusal));
  }

  /** A deletion that resets the count of deletions has compacted, which Pontoon may cut short. */
  private boolean meetsCuckooLimit() {
    CuckooHeader after = cuckoo();
    return after != null
        && cuckooBefore != null
        && (call.name().equals("cf.del")
            ? after.deletes() == 0
            : cuckooBefore.layers() >= CUCKOO_LAYERS_MAX);
  }
}
