package io.pontoon.common.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Function libraries as FUNCTION DUMP answers them: each as in a dump file, then version and
 * checksum.
 */
public final class FunctionPayload {
  private static final int FUNCTION = 245;

  /** That of Redis 7.0, the first with functions. */
  private static final int VERSION = 10;

  private FunctionPayload() {}

  /** The libraries as they stand in a dump file. */
  public static byte[] records(List<byte[]> sources) {
    ByteBuffer to =
        ByteBuffer.allocate(sources.stream().mapToInt(source -> source.length + 6).sum());
    for (byte[] source : sources) {
      to.put((byte) FUNCTION).put((byte) 0x80).putInt(source.length).put(source); // a 32-bit length
    }
    return to.array();
  }

  public static byte[] dump(List<byte[]> sources) {
    byte[] records = records(sources);
    ByteBuffer to =
        ByteBuffer.allocate(records.length + ValueWriter.FOOTER).order(ByteOrder.LITTLE_ENDIAN);
    to.put(records).putShort((short) VERSION);
    return to.putLong(Crc64.update(0, to.array(), 0, to.position())).array();
  }

  /**
   * The sources in such records.
   *
   * @throws RdbException when they are damaged, or unpack to more than {@code bytesMax}
   */
  public static List<byte[]> sources(byte[] records, int offset, int length, int bytesMax) {
    RdbInput in = new RdbInput(records, offset, length, bytesMax);
    List<byte[]> sources = new ArrayList<>();
    while (!in.isAtEnd()) {
      if (in.readByte() != FUNCTION) {
        throw new RdbException("given type is not a function");
      }
      sources.add(in.readString());
    }
    if (in.tooLong() > 0) {
      throw new RdbException("the libraries are too large");
    }
    return sources;
  }
}
