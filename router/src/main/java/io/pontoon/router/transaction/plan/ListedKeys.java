package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.transaction.plan.Plan.Call;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the keys that a plan's last SCAN has returned, except keys that the plan has written
 * since. A plan that scans has locked all keys, so the remembered keys still exist. The reply to
 * deleting one of them is therefore known without a trial.
 */
@NullMarked
final class ListedKeys {
  private static final byte[] ONE = ":1\r\n".getBytes(StandardCharsets.US_ASCII);

  /** The largest page that is remembered, to bound the heap. */
  private static final int PAGE_BYTES_MAX = 1 << 20;

  private final CommandTable table;
  private Set<ByteBuffer> keys = Set.of();
  private List<Integer> deletions = List.of();
  private int database;

  ListedKeys(CommandTable table) {
    this.table = table;
  }

  /** Records the reply to a command on all keys, with {@code flags} of {@link CommandCodec}. */
  void replied(CommandSpec spec, int flags, byte[] reply) {
    if (spec.across() == Across.SCAN
        && !ReplyScan.isError(reply, 0)
        && reply.length <= PAGE_BYTES_MAX) {
      int page = ReplyScan.after(reply, ReplyScan.afterLine(reply, 0));
      keys = new HashSet<>(ReplyScan.strings(reply, page));
      deletions = List.of(table.find("del").id(), table.find("unlink").id());
      database = flags >>> CommandCodec.DATABASE_SHIFT;
    }
  }

  /** If the call deletes a single remembered key, returns the call's reply; otherwise null. */
  byte @Nullable [] reply(Call call) {
    return !keys.isEmpty()
            && call.keys.size() == 1
            && deletions.contains(call.spec.id())
            && call.flags >>> CommandCodec.DATABASE_SHIFT == database
            && keys.contains(call.keys.getFirst())
        ? ONE
        : null;
  }

  /** Must be called for every write of the plan. */
  void written(Call call) {
    if (call.spec.isOfAllKeys()) {
      keys = Set.of();
    } else if (!keys.isEmpty()) {
      call.keys.forEach(keys::remove);
    }
  }
}
