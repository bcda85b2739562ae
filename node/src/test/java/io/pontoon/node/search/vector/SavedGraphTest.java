package io.pontoon.node.search.vector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SavedGraphTest {
  private static final int SIZE = 2000;

  private final IndexFixture fixture = new IndexFixture();
  private final VectorIndex restarted = IndexFixture.newIndex();

  @AfterEach
  void close() {
    fixture.close();
    restarted.close();
  }

  private List<byte[]> save() {
    fixture.putRange(0, SIZE);
    IndexFixture.settle(fixture.index);
    List<byte[]> pieces = new ArrayList<>();
    GraphSaver saver = fixture.index.save();
    for (byte[] piece = saver.next(); piece != null; piece = saver.next()) {
      pieces.add(piece);
    }
    return pieces;
  }

  /**
   * Loads a saved graph into an index whose documents have different numbers, as they do after a
   * restart.
   */
  private void load(List<byte[]> pieces) {
    restarted.close();
    fixture.documents.forEach((document, vectors) -> restarted.put(2 * SIZE - document, vectors));
    try (GraphLoader loader = restarted.load()) {
      for (int next = 0; loader.isOpen(); ) {
        if (loader.needsPiece()) {
          if (next == pieces.size()) {
            return;
          }
          loader.accept(pieces.get(next++));
        } else {
          loader.work(VectorIndex.SLICE / 10);
        }
      }
    }
  }

  @Test
  void unchangedVectorsNeedNoInsertion() {
    load(save());
    assertFalse(restarted.hasWork());
    IndexFixture.assertConsistent(restarted);
    fixture.assertRecall(restarted, null);
  }

  @Test
  void onlyVectorsThatChangedAfterTheSaveAreInserted() {
    List<byte[]> pieces = save();
    fixture.putRange(SIZE - 300, SIZE + 100);
    for (int document = 0; document < 200; document++) {
      fixture.remove(document);
    }
    load(pieces);
    assertEquals(400, restarted.pending(), 20);
    assertEquals(0, restarted.deleted());
    IndexFixture.settle(restarted);
    IndexFixture.assertConsistent(restarted);
    fixture.assertRecall(restarted, null);
  }

  @Test
  void aTruncatedDamagedOrForeignGraphLeavesAConsistentIndex() {
    List<byte[]> pieces = save();
    for (int count = 0; count < pieces.size(); count++) {
      load(pieces.subList(0, count));
      assertEquals(SIZE, restarted.pending());
    }
    for (int round = 0; round < 30; round++) {
      List<byte[]> damaged = new ArrayList<>(pieces);
      int at = fixture.random.nextInt(pieces.size());
      damaged.set(at, pieces.get(at).clone());
      damaged.get(at)[fixture.random.nextInt(pieces.get(at).length)] ^= (byte) 0x80;
      load(damaged);
      assertEquals(
          10, IndexFixture.nearest(restarted, fixture.vector(), 10, Candidates.ALL).size());
    }
    fixture.putRange(0, SIZE);
    load(pieces);
    assertEquals(SIZE, restarted.pending());
    IndexFixture.assertConsistent(restarted);
  }
}
