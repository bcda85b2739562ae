package io.pontoon.common.rdb;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes a dump that {@link RdbReader} and Redis read: from the word REDIS to the checksum. Values
 * come as {@link ValueWriter} writes them.
 *
 * <p>Not thread-safe.
 */
public final class RdbWriter {
  /** Where the bytes go. */
  @FunctionalInterface
  public interface Target {
    void write(byte[] from, int offset, int count);
  }

  /**
   * Names the field in front of a stream that lists when its consumers were last active. The form
   * that Redis 7.0 loads has no place for that, and servers ignore unknown fields.
   */
  public static final String ACTIVE_TIMES = "pontoon-active-times";

  /** Names the field with the value of the search catalog's key, in Base64. */
  public static final String SEARCH_CATALOG = "pontoon-search-catalog";

  /** Precedes the name of a CONFIG option in the name of the field with its value. */
  public static final String OPTION = "pontoon-option-";

  private static final int AUX = 250;
  private static final int EXPIRE_MILLIS = 252;
  private static final int DATABASE = 254;
  private static final int END = 255;
  private static final int LEFT_OUT_NAMED_MAX = 100;

  private final Target to;
  private final ValueWriter small = new ValueWriter(256);
  private final List<String> leftOut = new ArrayList<>();
  private long leftOutCount;
  private long crc;
  private long position;

  private final RdbTarget server;
  private final Set<TargetSpecific> targetSpecific = EnumSet.noneOf(TargetSpecific.class);

  public RdbWriter(Target to, RdbTarget server) {
    this.to = to;
    this.server = server;
    byte[] head = server.header().getBytes(StandardCharsets.US_ASCII);
    write(head, 0, head.length);
  }

  /** A writer for the values of this dump. */
  public ValueWriter valueWriter(int capacity) {
    return new ValueWriter(capacity, server, targetSpecific);
  }

  /** Whether the dump has content that not all servers load. */
  public boolean isTargetSpecific() {
    return !targetSpecific.isEmpty();
  }

  /** Which servers cannot load what was written, or what was left out for the target. */
  public List<String> warnings() {
    return targetSpecific.stream().flatMap(content -> content.warning(server).stream()).toList();
  }

  /** Records a key that is not written because its value is damaged. */
  public void leftOut(String damage) {
    if (++leftOutCount <= LEFT_OUT_NAMED_MAX) {
      leftOut.add("left out the damaged " + damage);
    }
  }

  /** One line for each of the first keys that were {@link #leftOut}, and one with the remedy. */
  public List<String> damage() {
    List<String> lines = new ArrayList<>(leftOut);
    if (leftOutCount > 0) {
      lines.add(
          "the dump lacks "
              + leftOutCount
              + " damaged key(s); 'pontoon check' lists them, and they must be written again");
    }
    return lines;
  }

  /** Something about the dump that Redis passes over. */
  public void about(String name, String value) {
    code(AUX);
    for (String text : new String[] {name, value}) {
      byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
      string(bytes, 0, bytes.length);
    }
  }

  /** Writes the cluster's CONFIG options, by name. */
  public void options(Map<String, String> options) {
    options.forEach((name, value) -> about(OPTION + name, value));
  }

  /** The keys that follow are in this numbered database. */
  public void database(int number) {
    code(DATABASE);
    code(number);
  }

  /** The key that follows expires then, ms since 1970. */
  public void expireAt(long time) {
    code(EXPIRE_MILLIS);
    small.littleEndian(time);
    writeSmall();
  }

  /** Begins a key; its value follows by {@link #write}, without its first byte. */
  public void key(int form, byte[] name, int offset, int length) {
    code(form);
    string(name, offset, length);
  }

  /** Ends the dump. */
  public void end() {
    code(END);
    small.littleEndian(crc);
    writeSmall();
  }

  private void code(int value) {
    byte[] one = {(byte) value};
    write(one, 0, 1);
  }

  private void string(byte[] from, int offset, int length) {
    small.string(from, offset, length);
    writeSmall();
  }

  private void writeSmall() {
    write(small.array(), 0, small.length());
    small.taken();
  }

  public void write(byte[] from, int offset, int count) {
    crc = Crc64.update(crc, from, offset, count);
    position += count;
    to.write(from, offset, count);
  }

  /** Bytes written so far. */
  public long position() {
    return position;
  }
}
