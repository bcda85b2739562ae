package io.pontoon.node.migration;

import io.pontoon.node.store.index.EntryListener;

/** Is told which entries change, so that copies of them can be brought up to date. */
public interface KeyChangeListener extends EntryListener {
  /** All keys may have changed. */
  void allWritten();
}
