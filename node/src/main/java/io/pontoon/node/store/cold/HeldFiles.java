package io.pontoon.node.store.cold;

import io.pontoon.node.store.index.Cell;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * The cold files that the stubs in one undo journal point to. All other files can be deleted while
 * the journal is open, so a script that rewrites values many times needs space for only two copies.
 */
@NullMarked
public final class HeldFiles {
  private final Set<ColdFile> files = new LinkedHashSet<>();

  /** The number of files that had been created when the journal got its first stub. */
  private long olderFiles;

  /**
   * Keeps a stub's file until {@link #release}. Returns false if the caller must copy the value
   * instead: a newer file may be mostly garbage, and nothing bounds the number of those.
   */
  public boolean hold(ColdValues values, long stub) {
    if (files.isEmpty()) {
      olderFiles = values.createdFiles();
    }
    ColdFile file = values.fileOf(stub);
    if (file.serial >= olderFiles && Cell.valueLength(stub) < file.size / 2) {
      return false;
    }
    if (files.add(file)) {
      file.heldStubs++;
    }
    return true;
  }

  public void release() {
    if (!files.isEmpty()) {
      files.forEach(file -> file.heldStubs--);
      files.clear();
    }
  }
}
