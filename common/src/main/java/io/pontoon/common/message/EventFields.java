package io.pontoon.common.message;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Collects the hash fields of one keyspace event. They travel after the event's name, in the form
 * in which Redis publishes them: {@code hset|4:name,3:age}.
 */
@NullMarked
public final class EventFields {
  public static final char SEPARATOR = '|';

  /**
   * The size limit of an event in bytes. A router may publish a separate message for each field,
   * and each message repeats the key. The key's length therefore counts once per field.
   */
  private static final int BYTES_MAX = 16 << 20;

  private static final int BYTES_OF_MESSAGE = 32;

  private final StringBuilder list = new StringBuilder();
  private final int keyLength;
  private long bytes;

  public EventFields(int keyLength) {
    this.keyLength = keyLength;
  }

  public void add(byte[] field, int offset, int length) {
    bytes += (long) BYTES_OF_MESSAGE + keyLength + length;
    if (bytes <= BYTES_MAX) {
      list.append(list.isEmpty() ? SEPARATOR : ',').append(length).append(':');
      list.append(new String(field, offset, length, StandardCharsets.ISO_8859_1));
    }
  }

  /**
   * The event's name followed by the fields, or only the name if they exceed {@link #BYTES_MAX}.
   */
  public String behind(String event) {
    return bytes <= BYTES_MAX ? event + list : event;
  }

  /** Parses the list of fields that follows the separator. */
  public static List<String> split(String list) {
    List<String> fields = new ArrayList<>();
    for (int at = 0; at < list.length(); ) {
      int colon = list.indexOf(':', at);
      int end = colon + 1 + Integer.parseInt(list, at, colon, 10);
      fields.add(list.substring(colon + 1, end));
      at = end + 1;
    }
    return fields;
  }
}
