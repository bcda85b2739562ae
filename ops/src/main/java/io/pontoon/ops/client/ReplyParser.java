package io.pontoon.ops.client;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Parses RESP2 and RESP3 from a blocking stream, and never reads ahead. Not thread-safe. */
@NullMarked
public final class ReplyParser {
  private static final int LINE_MAX = 1 << 20;

  private final InputStream in;
  private final boolean skipsNewlines;
  private @Nullable ByteArrayOutputStream recording;

  ReplyParser(InputStream in) {
    this(in, false);
  }

  private ReplyParser(InputStream in, boolean skipsNewlines) {
    this.in = in;
    this.skipsNewlines = skipsNewlines;
  }

  /** A parser for a Redis replication stream, in which bare newlines are keepalives. */
  public static ReplyParser ofReplication(InputStream in) {
    return new ReplyParser(in, true);
  }

  public Reply read() throws IOException {
    return parse(line());
  }

  /** Like {@link #read}, but skips a string above {@code bytesMax}, and returns an error for it. */
  Reply readUpTo(long bytesMax) throws IOException {
    String line = line();
    boolean isString = line.charAt(0) == '$' && bytesMax < Long.MAX_VALUE;
    long length = isString && line.matches(".[0-9]{1,18}") ? Long.parseLong(line.substring(1)) : 0;
    if (length <= bytesMax) {
      return parse(line);
    }
    in.skipNBytes(length + 2);
    return new Reply('-', "ERR a reply of " + length + " bytes does not fit the heap", null);
  }

  private Reply parse(String line) throws IOException {
    char type = line.charAt(0);
    String rest = line.substring(1);
    return switch (type) {
      case '+', '-', ':', ',', '#', '(' -> new Reply(type, rest, null);
      case '_' -> new Reply(type, null, null);
      case '$', '=', '!' -> bulk(type, length(line));
      case '*', '~', '>' -> aggregate(type, length(line));
      case '%' -> aggregate(type, 2L * length(line));
      default -> throw new IOException("invalid RESP reply: " + line);
    };
  }

  /** Returns the raw bytes of the next reply. */
  byte[] readRaw() throws IOException {
    ByteArrayOutputStream raw = new ByteArrayOutputStream();
    recording = raw;
    try {
      read();
      return raw.toByteArray();
    } finally {
      recording = null;
    }
  }

  /**
   * Returns the next line, which is never empty, without its CRLF and with one character per byte.
   */
  public String line() throws IOException {
    StringBuilder text = new StringBuilder();
    for (int b = in.read(); b != '\n' || (skipsNewlines && text.isEmpty()); b = in.read()) {
      if (b < 0) {
        throw new EOFException("the connection was closed");
      } else if (text.length() > LINE_MAX) {
        throw new IOException("invalid RESP reply: a line is too long");
      } else if (b != '\n') {
        text.append((char) b);
      }
    }
    if (text.length() < 2 || text.charAt(text.length() - 1) != '\r') {
      throw new IOException("invalid RESP line: " + text);
    }
    if (recording != null) {
      recording.writeBytes((text + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }
    return text.substring(0, text.length() - 1);
  }

  byte[] bytes(int count) throws IOException {
    byte[] bytes = in.readNBytes(count);
    if (bytes.length < count) {
      throw new EOFException("the connection was closed in the middle of a reply");
    }
    if (recording != null) {
      recording.writeBytes(bytes);
    }
    return bytes;
  }

  private static int length(String line) throws IOException {
    try {
      return Integer.parseInt(line.substring(1));
    } catch (NumberFormatException e) {
      throw new IOException("invalid RESP reply: " + line, e);
    }
  }

  private Reply bulk(char type, int length) throws IOException {
    if (length < 0) {
      return new Reply(type, null, null);
    }
    Reply reply = Reply.of(type, bytes(length));
    bytes(2);
    return reply;
  }

  private Reply aggregate(char type, long count) throws IOException {
    if (count < 0) {
      return new Reply(type, null, null);
    }
    List<Reply> parts = new ArrayList<>();
    while (parts.size() < count) {
      parts.add(read());
    }
    return new Reply(type, null, parts);
  }
}
