package io.pontoon.ops.objectstore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.ops.objectstore.ObjectStore.Entry;
import io.pontoon.ops.objectstore.ObjectStore.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ListIterator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReadAheadTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @CsvSource({"1, 48", "8388608, 6", "67108864, 1"})
  void objectsArriveInOrderAndFewAreFetchedAhead(long size, int ahead) throws IOException {
    int count = 60;
    int missing = 7;
    for (int i = 0; i < count; i++) {
      Files.write(directory.resolve("o" + i), new byte[] {(byte) i});
    }
    Files.delete(directory.resolve("o" + missing));
    ListIterator<Entry> objects =
        IntStream.range(0, count).mapToObj(i -> new Entry("o" + i, size)).toList().listIterator();
    try (Reads reads = new DirectoryStore(directory).getAll(objects)) {
      for (int i = 0; i < count; i++) {
        if (i == missing) {
          assertThrows(StoreException.class, reads::next);
        } else {
          assertEquals(i, reads.next()[0]);
        }
        // The reader may have taken one more name, whose fetch waits for buffer space.
        assertEquals(Math.min(count, i + ahead), objects.nextIndex(), 1);
      }
    }
  }
}
