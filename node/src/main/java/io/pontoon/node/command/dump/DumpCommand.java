package io.pontoon.node.command.dump;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;

/** DUMP key. Redis packs short collections and long strings; these payloads are longer. */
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
    DumpOutput dump =
        new DumpOutput(
            x.keyspace,
            writer,
            x.unixAhead(),
            more -> x.result.fits((long) writer.length() + more + ValueWriter.FOOTER));
    DataType type = DataTypes.of(x.keyspace, entry);
    long elements = type.elementsOfDump(x, entry);
    if ((elements == 0 || x.mayLookAt(elements)) && type.dump(entry, dump)) {
      writer.end();
      x.reply.bulk(writer.array(), 0, writer.length());
    }
  }
}
