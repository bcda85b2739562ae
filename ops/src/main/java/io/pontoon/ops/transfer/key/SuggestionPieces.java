package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.Suggestion;
import io.pontoon.common.rdb.ValueWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Moves a suggestion dictionary: its first entries as a payload, and the others by FT.SUGADD. */
@NullMarked
final class SuggestionPieces extends ModuleTransfer {
  SuggestionPieces() {
    super(ModuleType.SUGGESTIONS);
  }

  /** Sends nothing for an empty dictionary, which Redis can store and Pontoon cannot. */
  @Override
  Runnable send(ModuleInput fields, byte[] key, ValuePieces.Sink sink) {
    long left = fields.readUnsigned();
    List<Suggestion> first = new ArrayList<>();
    for (long bytes = 0; left > 0 && bytes < ValuePieces.PIECE; left--) {
      first.add(Suggestion.read(fields, fields.encoding()));
      bytes += first.getLast().dumpedBytes();
    }
    if (left > 0) {
      sink.first(payload(first));
    } else if (!first.isEmpty()) {
      sink.whole(payload(first));
    }
    for (; left > 0; left--) {
      Suggestion next = Suggestion.read(fields, fields.encoding());
      byte[] text = next.text().getBytes(ISO_8859_1);
      byte[] payload = next.payload().getBytes(ISO_8859_1);
      String score = Double.toString(next.score());
      sink.moreUnawaited(Words.of("FT.SUGADD", key, text, score, "PAYLOAD", payload));
    }
    return () -> {};
  }

  /**
   * Adds the dictionary's entries to a digest. Entries with the score 0 are left out, because
   * FT.SUGADD and Redis's loader ignore them.
   */
  @Override
  void summarize(ModuleInput fields, Digest content) {
    for (long left = fields.readUnsigned(); left > 0; left--) {
      Suggestion next = Suggestion.read(fields, fields.encoding());
      if (next.score() != 0) {
        content.add(next.text(), Float.floatToIntBits(next.score()), next.payload());
      }
    }
  }

  private static byte[] payload(List<Suggestion> entries) {
    ValueWriter writer = new ValueWriter(256);
    ModuleOutput out = new ModuleOutput(writer, ModuleType.SUGGESTIONS, Suggestion.ENCODING);
    out.writeUnsigned(entries.size());
    entries.forEach(each -> each.write(out));
    out.end();
    return ValuePieces.finish(writer);
  }
}
