package io.pontoon.common.rdb;

import java.nio.charset.StandardCharsets;

/**
 * Reads values in all encodings that Redis up to 8.8 and Valkey up to 9.1 load. Of a large
 * collection no more than one string is in memory at a time.
 */
public final class ValueReader {
  private static final int PLAIN = 1;
  private static final int PACKED = 2;

  private ValueReader() {}

  /**
   * Reads the bytes before the footer of a payload, which {@link ValueWriter#isSound} has checked.
   *
   * @param version the {@link ValueWriter#version} in the footer
   * @return null, or what kind of value was skipped because Pontoon has no such type
   * @throws RdbException when it is damaged, or its type is not known
   */
  public static String readPayload(RdbInput in, int version, ValueVisitor to) {
    in.version(version);
    int type = in.readByte();
    if (in.isRestricted()) {
      read(type, in, to);
      return null;
    }
    if (type == RdbReader.KEY_METADATA && !RdbVersion.isValkey(version)) {
      UnsupportedValues.skipKeyMetadata(in);
      type = in.readByte();
    }
    return readOrSkip(type, in, to);
  }

  /** Returns null, or what kind of value was skipped because Pontoon has no such type. */
  static String readOrSkip(int type, RdbInput in, ValueVisitor to) {
    if (type == ValueForm.MODULE_2) {
      return readModule(in, to);
    }
    if (type == ValueForm.ARRAY && !RdbVersion.isValkey(in.version())) {
      if (in.skipsArrays()) {
        return UnsupportedValues.skipArray(in);
      }
      ArrayDump.read(in, to);
      return null;
    }
    if (HashTemplates.isHash(type, in.version())) {
      in.templates().readHash(type, to::field);
      return null;
    }
    String newer = UnsupportedValues.newerType(type, in.version());
    if (newer != null) {
      throw new RdbException(
          "it holds %s, which Pontoon does not have and cannot skip in a dump (format version %d is newer than those of Redis 8.8 and Valkey 9.1); delete such keys at the source, or import from the server with --scan --skip-unsupported"
              .formatted(newer, in.version()));
    }
    read(type, in, to);
    return null;
  }

  private static String readModule(RdbInput in, ValueVisitor to) {
    long id = in.readNumber();
    int encoding = ModuleType.encodingIn(id);
    ModuleType type = ModuleType.named(ModuleType.nameIn(id)).orElse(null);
    if (type == null || in.skips(type)) {
      return UnsupportedValues.skipModule(in, id);
    }
    if (!type.reads(encoding)) {
      return UnsupportedValues.skipModule(in, id) + " in encoding " + encoding;
    }
    ModuleInput fields = new ModuleInput(in, encoding);
    to.module(type, fields);
    fields.skipRest();
    return null;
  }

  /**
   * Reads a value whose type stands in front of it.
   *
   * @throws RdbException when it is damaged, or its type is not known
   */
  public static void read(int type, RdbInput in, ValueVisitor to) {
    if (RdbVersion.isValkey(in.version()) && type > ValueForm.STREAM_LISTPACKS_3) {
      readValkey(type, in, to);
      return;
    }
    switch (type) {
      case ValueForm.STRING -> to.string(in.readString());
      case ValueForm.LIST -> times(in, () -> to.element(in.readString()));
      case ValueForm.SET -> times(in, () -> to.member(in.readString()));
      case ValueForm.HASH -> times(in, () -> to.field(in.readString(), in.readString()));
      case ValueForm.ZSET -> times(in, () -> to.scored(in.readString(), readTextScore(in)));
      case ValueForm.ZSET_2 -> times(in, () -> to.scored(in.readString(), readScore(in)));
      case ValueForm.LIST_ZIPLIST -> list(PackedElements.ziplist(in.readString()), to);
      case ValueForm.LIST_QUICKLIST ->
          times(in, () -> list(PackedElements.ziplist(in.readString()), to));
      case ValueForm.LIST_QUICKLIST_2 -> times(in, () -> readNode(in, to));
      case ValueForm.SET_INTSET -> intset(in.readString(), to);
      case ValueForm.SET_LISTPACK -> set(PackedElements.listpack(in), to);
      case ValueForm.HASH_ZIPLIST -> hash(PackedElements.ziplist(in.readString()), to);
      case ValueForm.HASH_LISTPACK -> hash(PackedElements.listpack(in), to);
      case ValueForm.HASH_EXPIRING -> expiringHash(in, to);
      case ValueForm.HASH_EXPIRING_LISTPACK -> {
        in.skip(8);
        expiringHash(PackedElements.listpack(in), to);
      }
      case ValueForm.ZSET_ZIPLIST -> sortedSet(PackedElements.ziplist(in.readString()), to);
      case ValueForm.ZSET_LISTPACK -> sortedSet(PackedElements.listpack(in), to);
      case ValueForm.STREAM_LISTPACKS, ValueForm.STREAM_LISTPACKS_2, ValueForm.STREAM_LISTPACKS_3 ->
          StreamReader.read(type, in, to.stream());
      default -> readExtended(type, in, to);
    }
  }

  /** The types that RESTORE rejects at cluster version 5. */
  private static void readExtended(int type, RdbInput in, ValueVisitor to) {
    if (in.isRestricted()) {
      throw unknown(type, in);
    }
    switch (type) {
      case ValueForm.HASH_ZIPMAP -> Zipmap.read(in.readString(), to);
      case ValueForm.HASH_EXPIRING_CANDIDATE ->
          times(
              in,
              () -> {
                long expireAt = in.readLength();
                field(in.readString(), in.readString(), expireAt, to);
              });
      case ValueForm.HASH_EXPIRING_LISTPACK_CANDIDATE ->
          expiringHash(PackedElements.listpack(in), to);
      case ValueForm.STREAM_LISTPACKS_4, ValueForm.STREAM_LISTPACKS_5 ->
          StreamReader.read(type, in, to.stream());
      case ValueForm.MODULE ->
          throw new RdbException(
              "a value of module "
                  + ModuleType.nameIn(in.readNumber())
                  + " is in a format that cannot be skipped; delete the key on the source");
      default -> throw unknown(type, in);
    }
  }

  /** Each field of Valkey's hash is followed by its expiry, or by -1. */
  private static void readValkey(int type, RdbInput in, ValueVisitor to) {
    if (type != ValueForm.VALKEY_HASH_EXPIRING) {
      throw unknown(type, in);
    }
    for (long left = in.readLength(); left > 0; left--) {
      byte[] name = in.readString();
      byte[] value = in.readString();
      long expireAt = in.readLittleEndian(8);
      if (expireAt == -1) {
        to.field(name, value);
      } else {
        to.field(name, value, expireAt);
      }
    }
  }

  static RdbException unknown(int type, RdbInput in) {
    return new RdbException(
        "a value of type "
            + type
            + " is not known"
            + (RdbVersion.isKnown(in.version())
                ? ""
                : ": format version "
                    + in.version()
                    + " is newer than those of Redis 8.8 and Valkey 9.1"));
  }

  private static void times(RdbInput in, Runnable step) {
    for (long left = in.readLength(); left > 0; left--) {
      step.run();
    }
  }

  private static void readNode(RdbInput in, ValueVisitor to) {
    long form = in.readLength();
    if (form == PLAIN) {
      to.element(in.readString());
    } else if (form == PACKED) {
      list(PackedElements.listpack(in), to);
    } else {
      throw new RdbException("a part of a list in a form that is not known");
    }
  }

  private static void list(PackedElements elements, ValueVisitor to) {
    for (byte[] element = elements.next(); element != null; element = elements.next()) {
      to.element(element);
    }
  }

  private static void set(PackedElements elements, ValueVisitor to) {
    for (byte[] member = elements.next(); member != null; member = elements.next()) {
      to.member(member);
    }
  }

  private static void hash(PackedElements elements, ValueVisitor to) {
    for (byte[] name = elements.next(); name != null; name = elements.next()) {
      to.field(name, elements.more());
    }
  }

  /** In front of a field stands how long after the first one it expires, and one; or 0: never. */
  private static void expiringHash(RdbInput in, ValueVisitor to) {
    long first = in.readLittleEndian(8);
    times(
        in,
        () -> {
          long after = in.readLength();
          field(in.readString(), in.readString(), after == 0 ? 0 : first + after - 1, to);
        });
  }

  private static void expiringHash(PackedElements elements, ValueVisitor to) {
    for (byte[] name = elements.next(); name != null; name = elements.next()) {
      byte[] value = elements.more();
      String time = new String(elements.more(), StandardCharsets.ISO_8859_1);
      if (!time.matches("[0-9]{1,18}")) {
        throw new RdbException("when a field expires is not a number");
      }
      field(name, value, Long.parseLong(time), to);
    }
  }

  private static void field(byte[] name, byte[] value, long expireAt, ValueVisitor to) {
    if (expireAt == 0) {
      to.field(name, value);
    } else {
      to.field(name, value, expireAt);
    }
  }

  private static void sortedSet(PackedElements elements, ValueVisitor to) {
    for (byte[] member = elements.next(); member != null; member = elements.next()) {
      to.scored(member, score(elements.more()));
    }
  }

  private static void intset(byte[] bytes, ValueVisitor to) {
    int width = bytes.length < 8 ? 0 : (int) Crc64.littleEndian(bytes, 0, 4);
    boolean sound = width == 2 || width == 4 || width == 8;
    if (!sound || Crc64.littleEndian(bytes, 4, 4) * width != bytes.length - 8) {
      throw new RdbException("an intset is damaged");
    }
    int unused = 64 - 8 * width;
    long before = 0;
    for (int at = 8; at < bytes.length; at += width) {
      long number = Crc64.littleEndian(bytes, at, width) << unused >> unused;
      if (at > 8 && number <= before) {
        throw new RdbException("an intset is not in its order");
      }
      to.member(RdbInput.digits(number));
      before = number;
    }
  }

  private static double readScore(RdbInput in) {
    return sound(Double.longBitsToDouble(in.readLittleEndian(8)));
  }

  private static double readTextScore(RdbInput in) {
    int length = in.readByte();
    return switch (length) {
      case 253 -> sound(Double.NaN);
      case 254 -> Double.POSITIVE_INFINITY;
      case 255 -> Double.NEGATIVE_INFINITY;
      default -> score(in.readBytes(length));
    };
  }

  private static double score(byte[] text) {
    String digits = new String(text, StandardCharsets.ISO_8859_1);
    return switch (digits) {
      case "inf" -> Double.POSITIVE_INFINITY;
      case "-inf" -> Double.NEGATIVE_INFINITY;
      default -> {
        if (!digits.matches("-?[0-9]+(\\.[0-9]+)?(e[-+]?[0-9]+)?")) {
          throw new RdbException("a score is not a number");
        }
        yield sound(Double.parseDouble(digits));
      }
    };
  }

  private static double sound(double score) {
    if (Double.isNaN(score)) {
      throw new RdbException("a score is not a number");
    }
    return score;
  }
}
