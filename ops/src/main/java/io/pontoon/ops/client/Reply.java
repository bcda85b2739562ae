package io.pontoon.ops.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** One reply, of RESP2 or RESP3. */
public final class Reply {
  private final char type;
  private final byte[] bytes;
  private final List<Reply> parts;

  /** The arguments are what the methods of the same names return. */
  public Reply(char type, String text, List<Reply> parts) {
    this.type = type;
    this.bytes = text == null ? null : text.getBytes(StandardCharsets.ISO_8859_1);
    this.parts = parts;
  }

  private Reply(char type, byte[] bytes) {
    this.type = type;
    this.bytes = bytes;
    this.parts = null;
  }

  /** A reply without parts. It keeps the array. */
  public static Reply of(char type, byte[] bytes) {
    return new Reply(type, bytes);
  }

  /** The type's first byte on the wire. */
  public char type() {
    return type;
  }

  /** Not a copy. Null for nil and for what has parts. */
  public byte[] bytes() {
    return bytes;
  }

  /** One character a byte; null for nil and for what has parts. */
  public String text() {
    return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
  }

  /** Decoded as UTF-8; empty for nil and for what has parts. */
  public String utf8() {
    return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
  }

  /** Of arrays, sets, pushes and maps (key, value, key, value …); null otherwise. */
  public List<Reply> parts() {
    return parts;
  }

  public boolean isError() {
    return type == '-' || type == '!';
  }

  public boolean isNil() {
    return bytes == null && parts == null;
  }

  public long number() {
    return Long.parseLong(text());
  }

  /** The texts of the parts; null stands for nil. */
  public List<String> texts() {
    List<String> texts = new ArrayList<>();
    for (Reply part : parts) {
      texts.add(part.text());
    }
    return texts;
  }

  /** The lines of its text, or of all its parts, decoded as UTF-8. */
  public List<String> lines() {
    return parts == null
        ? utf8().lines().toList()
        : parts.stream().flatMap(part -> part.lines().stream()).toList();
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Reply reply
        && type == reply.type
        && Arrays.equals(bytes, reply.bytes)
        && Objects.equals(parts, reply.parts);
  }

  @Override
  public int hashCode() {
    return Objects.hash(type, Arrays.hashCode(bytes), parts);
  }

  @Override
  public String toString() {
    if (isNil()) {
      return "(nil)";
    }
    if (parts != null) {
      return type + parts.stream().map(Reply::toString).collect(Collectors.joining(", ", "[", "]"));
    }
    String text = text();
    return type
        + (text.length() <= 200
            ? text
            : text.substring(0, 200) + "… (" + text.length() + " bytes)");
  }
}
