package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.Conditions;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.transaction.plan.Plan.Call;
import java.util.Arrays;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Answers a read of what the plan has just written, such as GET after SET, without a trial. */
@NullMarked
final class OwnWrites {
  /**
   * Maps the ID of a read command to the write command that takes the same arguments followed by a
   * value: GET to SET, and HGET to HSET.
   */
  private final Map<Integer, CommandSpec> writes;

  OwnWrites(CommandTable table) {
    writes =
        Map.of(
            table.find("get").id(), table.find("set"), table.find("hget").id(), table.find("hset"));
  }

  /**
   * Derives a read's reply from {@code last}, the last write to its key. Returns null if that is
   * not possible.
   */
  byte @Nullable [] reply(Call read, Call last) {
    Args written = last.args;
    int value = read.args.count();
    CommandSpec write = writes.get(read.spec.id());
    if (last.expected != Conditions.NO_ERROR
        || written.count() != value + 1
        || write == null
        || write.id() != last.spec.id()) {
      return null;
    }
    for (int i = 0; i < value; i++) {
      if (!Arrays.equals(read.args.bytes(i), written.bytes(i))) {
        return null;
      }
    }
    RespWriter reply = new RespWriter(written.length(value) + 16);
    reply.bulk(written.array(), written.offset(value), written.length(value));
    return reply.toBytes();
  }
}
