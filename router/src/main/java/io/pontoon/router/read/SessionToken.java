package io.pontoon.router.read;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.Varint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.zip.CRC32C;

/**
 * What a connection has seen, as opaque text that another connection may take up, at any router of
 * the cluster: {@code pt1.} and base64url of
 *
 * <pre>
 * version byte | cluster | epoch | groups | (gap to the group before | index)... | CRC32C, 4 bytes
 * </pre>
 *
 * with {@link Varint}s. Every version will begin with its byte and end with the checksum, so that
 * an old router can tell a newer token from a damaged one. A token proves nothing and protects
 * nothing: it only says how fresh replies must be.
 */
public final class SessionToken {
  public static final String DAMAGED = "ERR session token is damaged";
  public static final String OTHER_CLUSTER = "ERR session token belongs to another cluster";
  public static final String LATER_VERSION = "ERR session token is from a later version of Pontoon";
  public static final String TOO_LARGE = "ERR session token is too large";

  /** Bytes of text. */
  public static final int LENGTH_MAX = 1 << 20;

  private static final byte[] PREFIX = "pt1.".getBytes(StandardCharsets.US_ASCII);
  private static final int VERSION = 1;
  private static final int CRC_BYTES = 4;

  private SessionToken() {}

  /** Whether an argument is a token, valid or not: no command's name begins like that. */
  public static boolean isToken(byte[] array, int offset, int length) {
    return length >= PREFIX.length
        && Arrays.equals(array, offset, offset + PREFIX.length, PREFIX, 0, PREFIX.length);
  }

  public static byte[] encode(SessionIndexes sessionIndexes, long cluster) {
    ByteWriter body = new ByteWriter(64);
    body.putByte(VERSION);
    body.putVarint(cluster);
    body.putVarint(sessionIndexes.epoch());
    body.putVarint(sessionIndexes.size());
    long before = -1;
    for (int i = 0; i < sessionIndexes.size(); i++) {
      body.putVarint(sessionIndexes.group(i) - before - 1);
      body.putVarint(sessionIndexes.index(i));
      before = sessionIndexes.group(i);
    }
    int crc = crc(body.array(), body.length());
    int end = body.extend(CRC_BYTES);
    return text(ByteBuffer.wrap(body.toBytes()).putInt(end, crc).array());
  }

  /**
   * Adds the token's content to {@code sessionIndexes}. Returns null, or an error; then nothing is
   * added.
   *
   * @param cluster this cluster's id
   */
  public static String decode(
      byte[] array, int offset, int length, long cluster, SessionIndexes sessionIndexes) {
    if (length > LENGTH_MAX) {
      return TOO_LARGE;
    }
    if (!isToken(array, offset, length)) {
      return DAMAGED;
    }
    byte[] bytes;
    try {
      bytes =
          Base64.getUrlDecoder()
              .decode(Arrays.copyOfRange(array, offset + PREFIX.length, offset + length));
    } catch (IllegalArgumentException e) {
      return DAMAGED;
    }
    // The decoder takes padding, and ignores the last letter's spare bits: one token has one text.
    if (!Arrays.equals(text(bytes), Arrays.copyOfRange(array, offset, offset + length))) {
      return DAMAGED;
    }
    int end = bytes.length - CRC_BYTES;
    if (end < 1 || ByteBuffer.wrap(bytes).getInt(end) != crc(bytes, end) || bytes[0] == 0) {
      return DAMAGED;
    }
    if (bytes[0] != VERSION) {
      return LATER_VERSION;
    }
    try {
      ByteReader body = new ByteReader(bytes, 1, end);
      return body.nextVarint() != cluster ? OTHER_CLUSTER : read(body, sessionIndexes);
    } catch (IllegalArgumentException damaged) {
      return DAMAGED;
    }
  }

  private static String read(ByteReader body, SessionIndexes sessionIndexes) {
    SessionIndexes said = new SessionIndexes();
    long epoch = body.nextVarint();
    int groups = body.nextLength(); // each takes two bytes
    if (epoch < 0) {
      return DAMAGED;
    }
    said.sawEpoch(epoch);
    long group = -1;
    for (int i = 0; i < groups; i++) {
      long gap = body.nextVarint();
      long index = body.nextVarint();
      if (gap < 0 || index < 0 || gap > Integer.MAX_VALUE - group - 1) {
        return DAMAGED;
      }
      group += gap + 1;
      said.saw((int) group, index);
    }
    if (body.hasMore()) {
      return DAMAGED;
    }
    sessionIndexes.merge(said);
    return null;
  }

  private static byte[] text(byte[] bytes) {
    byte[] letters = Base64.getUrlEncoder().withoutPadding().encode(bytes);
    byte[] text = Arrays.copyOf(PREFIX, PREFIX.length + letters.length);
    System.arraycopy(letters, 0, text, PREFIX.length, letters.length);
    return text;
  }

  private static int crc(byte[] bytes, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, 0, length);
    return (int) crc.getValue();
  }
}
