package io.pontoon.node.command.dump;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Execution;

/** DUMP key: see {@link ValueDump}. */
public final class DumpCommand {
  private DumpCommand() {}

  public static void run(Execution x) {
    long entry = x.use(0);
    if (entry == ABSENT) {
      x.reply.nil();
      return;
    }
    ValueWriter writer = new ValueWriter(256);
    // When it does not fit, the error is the reply.
    ValueDump dump =
        new ValueDump(
            x.keyspace,
            writer,
            x.unixAhead(),
            more -> x.result.fits((long) writer.length() + more + ValueWriter.FOOTER));
    if (dump.write(entry)) {
      writer.end();
      x.reply.bulk(writer.array(), 0, writer.length());
    }
  }
}
