package io.pontoon.router.command.server;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.SizeClass;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.read.Consistency;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.scatter.ScatterGather;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/** The fields of {@code INFO keysizes}. It reads all keys, one page of one group at a time. */
@NullMarked
final class KeySizesReport {
  private final CommandSpec row;
  private final ClientContext client;
  private final Consumer<Map<String, Object>> then;
  private final Map<Integer, Long> counts = new TreeMap<>();
  private final int[] groups;

  /** {@code then} gets no fields if a group does not reply. */
  KeySizesReport(CommandSpec row, ClientContext client, Consumer<Map<String, Object>> then) {
    this.row = row;
    this.client = client;
    this.then = then;
    boolean isKnown =
        client.clusterClient().table().map().effectiveVersion() >= row.clusterVersion();
    this.groups = isKnown ? client.session(Consistency.STRONG).groups() : new int[0];
  }

  void start() {
    ask(0, 0);
  }

  private void ask(int index, long cursor) {
    if (index == groups.length || client.isClosed()) {
      then.accept(fields());
      return;
    }
    ScatterGather page = new ScatterGather();
    Args args = Args.of(List.of(Long.toString(cursor).getBytes(StandardCharsets.US_ASCII)));
    page.send(client.session(Consistency.STRONG), groups[index], row, args, CommandCodec.ROUGHLY);
    page.gather(
        replies -> {
          long next = add(replies[0]);
          ask(next == 0 ? index + 1 : index, next);
        },
        _ -> then.accept(Map.of()));
  }

  /** Adds a page's counts, and returns its cursor. */
  private long add(byte[] reply) {
    int cursor = ReplyScan.afterLine(reply, 0);
    for (int code = ReplyScan.afterLine(reply, cursor); code < reply.length; ) {
      int count = ReplyScan.afterLine(reply, code);
      counts.merge((int) ReplyScan.number(reply, code), ReplyScan.number(reply, count), Long::sum);
      code = ReplyScan.afterLine(reply, count);
    }
    return ReplyScan.number(reply, cursor);
  }

  private Map<String, Object> fields() {
    Map<String, Object> fields = new LinkedHashMap<>();
    counts.forEach((code, count) -> {
      SizeClass size = SizeClass.decode(code);
      fields.merge(size.field(), size.label() + "=" + count, (smaller, own) -> smaller + "," + own);
    });
    return fields;
  }
}
