package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.ImportedPayload;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.Suggestion;
import io.pontoon.common.rdb.ValueWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SuggestionPiecesTest {
  private static final List<Suggestion> ENTRIES =
      IntStream.range(0, 5000)
          .mapToObj(n -> new Suggestion("word" + n, n + 0.1f, "p" + n))
          .toList();

  /** A payload in Redis's encoding 1, or in 2, which has a count of documents for each entry. */
  private static byte[] dump(List<Suggestion> entries, int encoding) {
    ValueWriter writer = new ValueWriter(256);
    ModuleOutput out = new ModuleOutput(writer, ModuleType.SUGGESTIONS, encoding);
    out.writeUnsigned(entries.size());
    for (Suggestion each : entries) {
      each.write(out);
      if (encoding == 2) {
        out.writeUnsigned(0);
      }
    }
    out.end();
    return ValuePieces.finish(writer);
  }

  private static ValueSummary summary(byte[] payload) {
    ValueSummary summary = new ValueSummary(0);
    new ImportedPayload(payload).read(summary);
    return summary;
  }

  @Test
  void aComparisonIgnoresOrderAndEncoding() {
    assertTrue(summary(dump(ENTRIES, 1)).isAlike(summary(dump(ENTRIES.reversed(), 2))));
    assertFalse(summary(dump(ENTRIES, 1)).isAlike(summary(dump(ENTRIES.subList(1, 5000), 1))));
  }

  @Test
  void aLargeDictionaryIsAPayloadAndThenCommands() {
    List<byte[]> payloads = new ArrayList<>();
    List<Suggestion> added = new ArrayList<>();
    ValuePieces.Sink sink =
        new ValuePieces.Sink() {
          @Override
          public void whole(byte[] payload) {
            throw new AssertionError("one piece");
          }

          @Override
          public void first(byte[] payload) {
            payloads.add(payload);
          }

          @Override
          public void more(List<byte[]> command, boolean isIdempotent) {
            moreUnawaited(command);
          }

          @Override
          public void moreUnawaited(List<byte[]> command) {
            List<String> words =
                command.stream().map(word -> new String(word, ISO_8859_1)).toList();
            added.add(new Suggestion(words.get(2), Float.parseFloat(words.get(3)), words.get(5)));
          }
        };
    ValuePieces pieces = new ValuePieces(new byte[] {'k'}, sink, Path.of("unused"));
    new ImportedPayload(dump(ENTRIES, 2)).read(pieces);
    pieces.end();

    int first = ENTRIES.size() - added.size();
    assertEquals(ENTRIES.subList(first, ENTRIES.size()), added);
    assertTrue(summary(payloads.getFirst()).isAlike(summary(dump(ENTRIES.subList(0, first), 1))));
  }
}
