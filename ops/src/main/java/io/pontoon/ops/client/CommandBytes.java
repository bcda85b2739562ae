package io.pontoon.ops.client;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Commands as RESP has them, one after another in one array. */
public final class CommandBytes {
  private byte[] bytes = new byte[256];
  private int length;

  public static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  public byte[] array() {
    return bytes;
  }

  public int length() {
    return length;
  }

  public void clear() {
    length = 0;
  }

  /** Begins a command of so many words, its name among them. */
  public CommandBytes begin(int words) {
    head('*', words);
    return this;
  }

  public CommandBytes add(String word) {
    byte[] its = utf8(word);
    return add(its, 0, its.length);
  }

  public CommandBytes add(byte[] word) {
    return add(word, 0, word.length);
  }

  public CommandBytes add(byte[] from, int offset, int count) {
    head('$', count);
    reserve(count + 2);
    System.arraycopy(from, offset, bytes, length, count);
    length += count;
    endLine();
    return this;
  }

  private void head(char kind, int number) {
    byte[] digits = utf8(Integer.toString(number));
    reserve(digits.length + 3);
    bytes[length++] = (byte) kind;
    System.arraycopy(digits, 0, bytes, length, digits.length);
    length += digits.length;
    endLine();
  }

  private void endLine() {
    bytes[length++] = '\r';
    bytes[length++] = '\n';
  }

  private void reserve(int more) {
    int wanted = Math.addExact(length, more);
    if (wanted > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(wanted, 2 * bytes.length));
    }
  }
}
