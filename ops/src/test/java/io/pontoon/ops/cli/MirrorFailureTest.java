package io.pontoon.ops.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.ops.archive.ArchiveException;
import org.junit.jupiter.api.Test;

final class MirrorFailureTest {
  @Test
  void aLostObjectNamesANewBaseAsTheRemedy() {
    String text = MirrorCommand.failure(ArchiveException.damaged("x is missing")).getMessage();
    assertTrue(text.startsWith("mirror: x is missing; bring the object back"), text);
    assertTrue(text.endsWith("archive.base-every until it has taken a base"), text);
  }
}
