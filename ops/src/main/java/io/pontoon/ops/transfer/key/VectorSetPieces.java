package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Doubles;
import io.pontoon.node.command.vector.Quantization;
import io.pontoon.node.command.vector.SetFormat;
import io.pontoon.node.command.vector.VectorElement;
import io.pontoon.node.command.vector.VectorSetDump;
import io.pontoon.ops.client.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.NullMarked;

/**
 * Moves a vector set without its graph: its first elements as a payload, and the others by VADD.
 */
@NullMarked
final class VectorSetPieces extends ModuleTransfer {
  private static final int PAGE = 500;

  VectorSetPieces() {
    super(ModuleType.VECTOR_SET);
  }

  @Override
  Runnable send(ModuleInput fields, byte[] key, ValuePieces.Sink sink) {
    VectorSetDump dump = VectorSetDump.read(fields);
    List<VectorElement> first = new ArrayList<>();
    for (long bytes = 0;
        first.size() < dump.size() && bytes < ValuePieces.PIECE;
        bytes += first.getLast().bytes()) {
      first.add(dump.readElement(fields));
    }
    byte[] payload = payload(dump.format(), first);
    if (first.size() == dump.size()) {
      return () -> sink.whole(payload);
    }
    sink.first(payload);
    for (long left = dump.size() - first.size(); left > 0; left--) {
      VectorElement next = dump.readElement(fields);
      sink.moreUnawaited(
          Words.of(
              "VADD", key, "STORED", next.stored(), next.name(), "SETATTR", next.attributes()));
    }
    return () -> {};
  }

  private static byte[] payload(SetFormat format, List<VectorElement> elements) {
    ValueWriter writer = new ValueWriter(256);
    VectorSetDump dump = new VectorSetDump(format, elements.size(), true);
    ModuleOutput out = dump.write(writer);
    for (int number = 0; number < elements.size(); number++) {
      dump.writeElement(out, number, elements.get(number), new int[0]);
    }
    out.end();
    return ValuePieces.finish(writer);
  }

  @Override
  void summarize(ModuleInput fields, Digest content) {
    VectorSetDump dump = VectorSetDump.read(fields);
    content.add(dump.format().toString());
    for (long left = dump.size(); left > 0; left--) {
      VectorElement next = dump.readElement(fields);
      content.add(next.name(), next.stored(), next.attributes());
    }
  }

  @Override
  void summarizeLarge(KeyCalls key, Digest content) {
    List<String> info = key.ask("VINFO").parts().stream().map(Reply::utf8).toList();
    if (info.isEmpty()) {
      return;
    }
    ToIntFunction<String> field = name -> Integer.parseInt(info.get(info.indexOf(name) + 1));
    content.add(
        new SetFormat(
                Quantization.titled(info.get(1)),
                field.applyAsInt("vector-dim"),
                field.applyAsInt("projection-input-dim"),
                field.applyAsInt("hnsw-m"))
            .toString());
    for (String from = "-"; ; ) {
      List<Reply> names = key.ask("VRANGE", from.getBytes(ISO_8859_1), "+", PAGE).parts();
      names.forEach(name -> summarizeElement(key, name.bytes(), content));
      if (names.size() < PAGE) {
        return;
      }
      from = "(" + new String(names.getLast().bytes(), ISO_8859_1);
    }
  }

  private static void summarizeElement(KeyCalls key, byte[] name, Digest content) {
    Reply vector = key.ask("VEMB", name, "RAW");
    Reply attributes = key.ask("VGETATTR", name);
    if (!vector.isNil()) {
      List<Reply> raw = vector.parts();
      byte[] stored =
          VectorElement.stored(
              raw.get(1).bytes(), number(raw.get(2)), raw.size() > 3 ? number(raw.get(3)) : 0);
      content.add(name, stored, attributes.isNil() ? new byte[0] : attributes.bytes());
    }
  }

  private static float number(Reply text) {
    return (float) Doubles.parse(text.bytes(), 0, text.bytes().length);
  }
}
