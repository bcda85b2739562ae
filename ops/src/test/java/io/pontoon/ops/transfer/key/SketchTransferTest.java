package io.pontoon.ops.transfer.key;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SketchTransferTest {
  private static ValueSummary summary(ModuleType type, int encoding, Object... fields) {
    ValueWriter writer = new ValueWriter(256);
    ModuleOutput out = new ModuleOutput(writer, type, encoding);
    for (Object field : fields) {
      switch (field) {
        case Double number -> out.writeDouble(number);
        case byte[] bytes -> {
          out.beginString(bytes.length);
          out.append(bytes, 0, bytes.length);
        }
        default -> out.writeUnsigned((Integer) field);
      }
    }
    out.end();
    return ValueSummary.of(Reply.of('$', ValuePieces.finish(writer)), 0);
  }

  private static ValueSummary topK(double decay, long address, int count) {
    byte[] heap = ByteBuffer.allocate(24).putLong(8, address).putInt(16, count).array();
    return summary(ModuleType.TOP_K, 0, 1, 1, 1, decay, new byte[8], heap, new byte[] {'a', 0});
  }

  private static ValueSummary digest(Object... fields) {
    return summary(ModuleType.T_DIGEST, 0, fields);
  }

  @Test
  void topKCountsAreComparedApartFromParametersAndWithoutAddresses() {
    assertTrue(topK(0.9, 0, 5).isAlike(topK(0.9, 4096, 5)));
    assertFalse(topK(0.9, 0, 5).isAlike(topK(0.9, 0, 6)));
    assertTrue(topK(0.9, 0, 5).hasSameContent(topK(0.9, 0, 6)));
    assertFalse(topK(0.9, 0, 5).hasSameContent(topK(0.8, 0, 5)));
  }

  private static ValueSummary bloom(double bitsPerItem, int hashes, int firstByte) {
    byte[] bits = ByteBuffer.allocate(8).put((byte) firstByte).array();
    return summary(ModuleType.BLOOM, 4, 1, 1, 5, 2, 4, 0.0015, hashes, bitsPerItem, 64, 0, bits, 1);
  }

  @Test
  void theRoundingOfALogarithmIsNoDifferenceBetweenBloomFilters() {
    ValueSummary inRedis = bloom(13.53366506715475, 10, 1);
    assertTrue(inRedis.isAlike(bloom(13.533665067154752, 10, 1)));
    assertFalse(inRedis.isAlike(bloom(13.53366506715475, 11, 1)));
    assertFalse(inRedis.isAlike(bloom(13.53366506715475, 10, 2)));
  }

  @Test
  void centroidsAreComparedApartFromTotals() {
    ValueSummary three = digest(1.0, 1.0, 9.0, 16, 1, 0, 1, 3.0, 0.0, 5.0, 3.0);
    ValueSummary otherMean = digest(1.0, 1.0, 9.0, 16, 1, 0, 1, 3.0, 0.0, 6.0, 3.0);
    assertTrue(three.hasSameContent(otherMean));
    assertFalse(three.isAlike(otherMean));
    assertFalse(three.hasSameContent(digest(1.0, 1.0, 9.0, 16, 1, 0, 1, 4.0, 0.0, 5.0, 4.0)));
    ValueSummary singleInRedis = digest(1.0, 7.0, 7.0, 16, 0, 1, 0, 0.0, 1.0);
    assertTrue(singleInRedis.isAlike(digest(1.0, 7.0, 7.0, 16, 1, 0, 1, 1.0, 0.0, 7.0, 1.0)));
  }

  @Test
  void aScannedCuckooFilterEqualsItsDump() {
    List<Reply> info =
        Stream.of(62, 2, 1, 6, 5, 3, 4, 20)
            .flatMap(n ->
                Stream.of(Reply.of('+', new byte[0]), Reply.of(':', ("" + n).getBytes(ISO_8859_1))))
            .toList();
    List<Reply> chunk = List.of(Reply.of('$', new byte[] {7, 8}));
    ValueSummary scanned = ValueSummary.ofPages(0);
    scanned.largeModule(
        ModuleType.CUCKOO,
        (command, _) -> new Reply('*', null, command.equals("CF.INFO") ? info : chunk));
    for (byte last : new byte[] {8, 9}) {
      byte[] layer = {7, 8, 7, 8, 7, last};
      assertEquals(
          last == 8,
          scanned.isAlike(summary(ModuleType.CUCKOO, 4, 1, 2, 6, 5, 3, 20, 4, 2, layer)));
    }
  }
}
