package io.pontoon.ops.mirror.follow;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SentDefinitionsTest {
  private static List<List<String>> commands(String... lines) {
    return Stream.of(lines).map(line -> List.of(line.split(" "))).toList();
  }

  @Test
  void whatADumpHadAndTheClusterHasRemovedOrChangedIsRemoved() {
    SentDefinitions sent = new SentDefinitions();
    sent.add(
        commands(
            "FT.CREATE same SCHEMA t TEXT",
            "FT.CREATE altered SCHEMA t TEXT",
            "FT.ALIASUPDATE alias same",
            "FT.DICTADD d kept removed"));
    assertEquals(
        commands("FT._DROPINDEXIFX altered", "FT._ALIASDELIFX alias", "FT.DICTDEL d removed"),
        sent.removals(
            commands(
                "FT.CREATE same SCHEMA t TEXT",
                "FT.CREATE altered SCHEMA t TEXT n NUMERIC",
                "FT.DICTADD d added kept")));
  }
}
