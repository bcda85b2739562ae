package io.pontoon.ops.source;

import org.jspecify.annotations.NullMarked;

/**
 * Finds the ends of whole batches in a replication stream as it arrives, without keeping the bytes.
 * A batch is a {@code MULTI} block, or a command outside one. Not thread-safe.
 */
@NullMarked
final class BatchEnds {
  private static final int LINE_MAX = 16;

  private final StringBuilder line = new StringBuilder();
  private long wordsLeft;
  private long bytesLeft;

  /** Whether the current command has no arguments, so that it may be MULTI or EXEC. */
  private boolean isBare;

  private boolean isReadingName;
  private boolean isInBlock;

  /** Takes the next bytes. Returns the position after the last batch that ends in them, or -1. */
  int scan(byte[] bytes, int count) {
    int end = -1;
    for (int at = 0; at < count; ) {
      if (bytesLeft > 0) {
        int part = (int) Math.min(bytesLeft, count - at);
        at += part;
        bytesLeft -= part;
      } else if (bytes[at++] == '\n') {
        endLine();
      } else if (bytes[at - 1] != '\r' && line.length() < LINE_MAX) {
        line.append((char) bytes[at - 1]);
      }
      if (wordsLeft == 0 && bytesLeft == 0 && line.isEmpty() && !isInBlock) {
        end = bytes[at - 1] == '\n' ? at : end;
      }
    }
    return end;
  }

  private void endLine() {
    if (isReadingName) {
      String name = line.toString();
      isInBlock = name.equalsIgnoreCase("MULTI") || (isInBlock && !name.equalsIgnoreCase("EXEC"));
      isReadingName = false;
      wordsLeft = 0;
    } else if (wordsLeft > 0) {
      long length = number('$');
      isReadingName = isBare && length <= "MULTI".length();
      if (!isReadingName) {
        bytesLeft = length + 2;
        wordsLeft--;
      }
    } else if (!line.isEmpty()) {
      wordsLeft = number('*');
      isBare = wordsLeft == 1;
    }
    line.setLength(0);
  }

  private long number(char type) {
    boolean isValid = line.length() > 1 && line.charAt(0) == type;
    for (int i = 1; isValid && i < line.length(); i++) {
      isValid = line.charAt(i) >= '0' && line.charAt(i) <= '9';
    }
    if (!isValid) {
      throw new SourceException("the mirror's stream is not RESP; restart the mirror");
    }
    return Long.parseLong(line, 1, line.length(), 10);
  }
}
