package io.pontoon.node.store.json.text;

import org.jspecify.annotations.NullMarked;

/** Receives text in pieces, which may end anywhere. */
@NullMarked
@FunctionalInterface
public interface TextSink {
  void write(byte[] bytes, int from, int to);

  default void write(Slice text) {
    write(text.bytes(), text.from(), text.to());
  }

  default void write(char ascii) {
    write(new byte[] {(byte) ascii}, 0, 1);
  }
}
