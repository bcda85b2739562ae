package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.ArrayDump;
import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.CommandBytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Turns one value into commands. A small value is one RESTORE payload. A large one begins with such
 * a payload, and ordinary commands add the remaining pieces, so that no collection is entirely in
 * memory.
 */
@NullMarked
public final class ValuePieces implements ValueVisitor {
  /**
   * The size in bytes at which a piece of a large value is sent. It is small, so that executing a
   * piece does not delay other clients.
   */
  public static final int PIECE = 128 << 10;

  /** The latest deadline of a hash field in Redis and Pontoon, in the year 4199. */
  public static final long FIELD_DEADLINE_MAX = (1L << 46) - 1;

  private static final int STRING_PIECE = 8 << 20;

  /** Where the pieces go. */
  public interface Sink {
    /** Receives a value that fits into one RESTORE payload. */
    void whole(byte[] payload);

    /** Receives the first piece of a large value, as a RESTORE payload. */
    void first(byte[] payload);

    /** Receives a command that adds a later piece of the value. */
    void more(List<byte[]> command, boolean isIdempotent);

    /**
     * Receives one of many small commands that add to the value. It is sent without waiting for its
     * reply.
     */
    void moreUnawaited(List<byte[]> command);
  }

  /**
   * One element of a collection. {@code content} is a field's value. {@code number} is a field's
   * deadline, an index, or the bits of a score.
   */
  @SuppressWarnings("ArrayRecordComponent")
  private record Element(byte[] name, byte[] content, long number) {}

  private static final byte[] NONE = {};

  private final byte[] key;
  private final Sink sink;
  private final Path tempDirectory;
  private final List<Element> elements = new ArrayList<>(0);
  private int form = -1;
  private String type = "";
  private long bytes;
  private long arrayCursor;
  private boolean isBegun;
  private boolean hasNoEvictMark;
  private byte @Nullable [] string;
  private @Nullable StreamPieces stream;
  private @Nullable Runnable endModuleValue;

  public ValuePieces(byte[] key, Sink sink, Path tempDirectory) {
    this.key = key;
    this.sink = sink;
    this.tempDirectory = tempDirectory;
  }

  /** The value's type as TYPE names it; empty if the value had no elements. */
  public String type() {
    return type;
  }

  public boolean hasNoEvictMark() {
    return hasNoEvictMark;
  }

  @Override
  public void noEvictMark() {
    hasNoEvictMark = true;
  }

  @Override
  public void string(byte[] value) {
    type = "string";
    string = value;
  }

  @Override
  public void element(byte[] element) {
    add("list", ValueForm.LIST, new Element(element, NONE, 0));
  }

  @Override
  public void member(byte[] member) {
    add("set", ValueForm.SET, new Element(member, NONE, 0));
  }

  @Override
  public void field(byte[] name, byte[] value) {
    add("hash", ValueForm.HASH, new Element(name, value, -1));
  }

  @Override
  public void field(byte[] name, byte[] value, long expireAt) {
    long deadline = Math.clamp(expireAt, 1, FIELD_DEADLINE_MAX);
    add("hash", ValueForm.HASH, new Element(name, value, deadline));
  }

  @Override
  public void scored(byte[] member, double score) {
    add("zset", ValueForm.ZSET_2, new Element(member, NONE, Double.doubleToLongBits(score)));
  }

  @Override
  public void array(long cursor) {
    arrayCursor = cursor;
  }

  @Override
  public void indexed(long index, byte[] value) {
    add("array", ValueForm.ARRAY, new Element(value, NONE, index));
  }

  @Override
  public StreamVisitor stream() {
    type = "stream";
    stream = new StreamPieces(key, sink, tempDirectory);
    return stream;
  }

  @Override
  public void module(ModuleType module, ModuleInput fields) {
    type = module.typeName();
    endModuleValue = ModuleTransfer.of(module).send(fields, key, sink);
  }

  private void add(String itsType, int itsForm, Element element) {
    type = itsType;
    form = itsForm;
    long length = element.name.length + element.content.length + 16L;
    if (!elements.isEmpty() && bytes + length > PIECE) {
      sendPiece();
    }
    elements.add(element);
    bytes += length;
  }

  /** Called at the end of the value, to send the remaining elements. */
  public void end() {
    if (string != null) {
      sendString(string);
    } else if (stream != null) {
      stream.end();
    } else if (endModuleValue != null) {
      endModuleValue.run();
    } else if (isBegun) {
      sendPiece();
    } else if (!elements.isEmpty()) {
      sink.whole(payload());
    }
  }

  private void sendString(byte[] value) {
    int first = Math.min(value.length, STRING_PIECE);
    ValueWriter writer = new ValueWriter(first + 40);
    writer.begin(ValueForm.STRING);
    writer.string(value, 0, first);
    if (first == value.length) {
      sink.whole(finish(writer));
      return;
    }
    sink.first(finish(writer));
    // Write from the end, so that the first command allocates the string's full length.
    for (int end = value.length; end > first; end -= STRING_PIECE) {
      int at = Math.max(first, end - STRING_PIECE);
      sink.more(Words.of("SETRANGE", key, at, Arrays.copyOfRange(value, at, end)), true);
    }
  }

  private void sendPiece() {
    if (isBegun) {
      sendCommands();
    } else {
      sink.first(payload());
    }
    isBegun = true;
    elements.clear();
    bytes = 0;
  }

  private byte[] arrayPayload() {
    ValueWriter writer = new ValueWriter((int) bytes + 40);
    ArrayDump.begin(writer, elements.size(), arrayCursor);
    for (Element element : elements) {
      int at = ArrayDump.element(writer, element.number, element.name.length);
      System.arraycopy(element.name, 0, writer.array(), at, element.name.length);
    }
    return finish(writer);
  }

  private byte[] payload() {
    if (form == ValueForm.ARRAY) {
      return arrayPayload();
    }
    boolean expires = form == ValueForm.HASH && elements.stream().anyMatch(e -> e.number >= 0);
    ValueWriter writer = new ValueWriter((int) bytes + 40);
    writer.begin(expires ? ValueForm.HASH_EXPIRING : form);
    for (Element element : elements) {
      if (expires) {
        writer.expireAt(element.number);
      }
      writer.string(element.name, 0, element.name.length);
      if (form == ValueForm.HASH) {
        writer.string(element.content, 0, element.content.length);
      } else if (form == ValueForm.ZSET_2) {
        writer.score(Double.longBitsToDouble(element.number));
      }
    }
    writer.count(elements.size());
    return finish(writer);
  }

  static byte[] finish(ValueWriter writer) {
    writer.end();
    return Arrays.copyOf(writer.array(), writer.length());
  }

  private void sendCommands() {
    String name =
        switch (form) {
          case ValueForm.LIST -> "RPUSH";
          case ValueForm.SET -> "SADD";
          case ValueForm.ARRAY -> "ARMSET";
          case ValueForm.HASH -> "HSET";
          default -> "ZADD";
        };
    List<byte[]> command = Words.of(name, key);
    for (Element e : elements) {
      if (form == ValueForm.HASH && e.number >= 0) {
        sink.moreUnawaited(
            Words.of("HSETEX", key, "PXAT", e.number, "FIELDS", 1, e.name, e.content));
        continue;
      } else if (form == ValueForm.ARRAY) {
        command.add(CommandBytes.utf8(Long.toUnsignedString(e.number)));
      } else if (form == ValueForm.ZSET_2) {
        command.add(CommandBytes.utf8(Double.toString(Double.longBitsToDouble(e.number))));
      }
      command.add(e.name);
      if (form == ValueForm.HASH) {
        command.add(e.content);
      }
    }
    if (command.size() > 2) {
      sink.more(command, form != ValueForm.LIST);
    }
  }
}
