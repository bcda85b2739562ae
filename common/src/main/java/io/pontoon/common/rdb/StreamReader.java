package io.pontoon.common.rdb;

import java.util.ArrayList;
import java.util.List;

/**
 * Reads a stream: listpacks of entries, each with the fields that most of its entries have; then
 * consumer groups.
 */
final class StreamReader {
  private static final int DELETED = 1;
  private static final int SAME_FIELDS = 2;

  private final int form;
  private final RdbInput in;
  private final StreamVisitor to;
  private long entries;

  private StreamReader(int form, RdbInput in, StreamVisitor to) {
    this.form = form;
    this.in = in;
    this.to = to;
  }

  static void read(int form, RdbInput in, StreamVisitor to) {
    new StreamReader(form, in, to).read();
  }

  private void read() {
    for (long left = in.readLength(); left > 0; left--) {
      byte[] id = in.readString();
      check(id.length == 16);
      readEntries(bigEndian(id, 0), bigEndian(id, 8));
    }
    // Servers load a stream whose stated length is wrong, and save it again that way.
    check(in.readLength() == entries || !in.isRestricted());
    long lastMillis = in.readNumber();
    long lastSequence = in.readNumber();
    if (form == ValueForm.STREAM_LISTPACKS) {
      to.head(lastMillis, lastSequence, 0, 0, entries);
    } else {
      in.readNumber(); // the first id, which the entries tell
      in.readNumber();
      long deletedMillis = in.readNumber();
      long deletedSequence = in.readNumber();
      long added = in.readNumber();
      // A server that upgrades a stream takes its stated length as the number of added entries.
      boolean isTooLow = added >= 0 && added < entries && !in.isRestricted();
      to.head(lastMillis, lastSequence, deletedMillis, deletedSequence, isTooLow ? entries : added);
    }
    for (long left = in.readLength(); left > 0; left--) {
      readGroup();
    }
    if (form >= ValueForm.STREAM_LISTPACKS_4) {
      readProducers();
    }
  }

  private void readProducers() {
    to.idempotence(in.readLength(), in.readLength());
    for (long producers = in.readLength(); producers > 0; producers--) {
      byte[] producer = in.readString();
      for (long left = in.readLength(); left > 0; left--) {
        to.idempotentId(producer, in.readString(), in.readNumber(), in.readNumber());
      }
    }
    to.idempotenceCounts(in.readNumber(), in.readNumber());
  }

  private static long bigEndian(byte[] bytes, int at) {
    return Long.reverseBytes(Crc64.littleEndian(bytes, at, 8));
  }

  private void readEntries(long millis, long sequence) {
    PackedElements elements = PackedElements.listpack(in);
    long valid = number(elements);
    long deleted = number(elements);
    List<byte[]> names = take(elements, number(elements));
    check(number(elements) == 0);
    long seen = 0;
    long gone = 0;
    for (byte[] flags = elements.next(); flags != null; flags = elements.next()) {
      long kind = number(flags);
      long itsMillis = millis + number(elements);
      long itsSequence = sequence + number(elements);
      List<byte[]> content = new ArrayList<>();
      if ((kind & SAME_FIELDS) != 0) {
        for (byte[] name : names) {
          content.add(name);
          content.add(elements.more());
        }
      } else {
        content = take(elements, 2 * number(elements));
      }
      number(elements); // how many elements it has
      if ((kind & DELETED) == 0) {
        to.entry(itsMillis, itsSequence, content);
        seen++;
      } else {
        gone++;
      }
    }
    check(seen == valid && gone == deleted);
    entries += seen;
  }

  private static List<byte[]> take(PackedElements elements, long count) {
    check(count >= 0);
    List<byte[]> taken = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      taken.add(elements.more());
    }
    return taken;
  }

  private static long number(PackedElements elements) {
    return number(elements.more());
  }

  private static long number(byte[] digits) {
    try {
      return Long.parseLong(new String(digits, java.nio.charset.StandardCharsets.ISO_8859_1));
    } catch (NumberFormatException e) {
      throw damaged();
    }
  }

  private void readGroup() {
    to.group(in.readString(), in.readNumber(), in.readNumber(), entriesRead());
    for (long left = in.readLength(); left > 0; left--) {
      byte[] id = in.readBytes(16);
      to.pending(bigEndian(id, 0), bigEndian(id, 8), in.readLittleEndian(8), in.readNumber());
    }
    for (long left = in.readLength(); left > 0; left--) {
      byte[] name = in.readString();
      long seenAt = in.readLittleEndian(8);
      boolean tells = form >= ValueForm.STREAM_LISTPACKS_3;
      to.consumer(name, seenAt, tells ? in.readLittleEndian(8) : in.nextActiveTime(seenAt));
      for (long owned = in.readLength(); owned > 0; owned--) {
        byte[] id = in.readBytes(16);
        to.owned(bigEndian(id, 0), bigEndian(id, 8));
      }
    }
    if (form >= ValueForm.STREAM_LISTPACKS_5) {
      for (long left = in.readLength(); left > 0; left--) {
        byte[] id = in.readBytes(16);
        to.released(bigEndian(id, 0), bigEndian(id, 8));
      }
    }
  }

  private long entriesRead() {
    return form == ValueForm.STREAM_LISTPACKS ? -1 : in.readNumber();
  }

  private static void check(boolean sound) {
    if (!sound) {
      throw damaged();
    }
  }

  private static RdbException damaged() {
    return new RdbException("a stream is damaged");
  }
}
