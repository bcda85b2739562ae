package io.pontoon.node.legacy;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Converts one group: first the blocks of its snapshot, then the later entries, all in order. */
@NullMarked
interface GroupConverter {
  /** Returns the blocks that take the place of this one. */
  List<byte[]> block(byte[] block);

  /** Returns the new payload of an entry that holds commands. */
  byte[] entry(long index, byte[] payload);
}
