package io.pontoon.node.replica.batch;

/**
 * Commands of one batch, as {@code CommandCodec} writes them, within a larger array.
 *
 * @param from where the first begins
 * @param to where the last ends
 * @param count how many there are
 */
public record EncodedCommands(byte[] bytes, int from, int to, int count) {
  public int length() {
    return to - from;
  }
}
