package io.pontoon.common.rdb;

import java.nio.charset.StandardCharsets;

/**
 * Reads a whole dump, as it lies in a file or comes to a replica: from the header to the checksum,
 * one key after another.
 */
public final class RdbReader {
  /** Is told what a dump holds. */
  public interface Content {
    /**
     * Returns who is told the key's value, up to {@link #keyEnds}.
     *
     * @param expireAt ms since 1970, or -1
     */
    ValueVisitor keyBegins(long database, byte[] key, long expireAt);

    void keyEnds();

    /** The key's value is {@code what}, which cannot be told: a module's, for example. */
    void untold(String what);

    /** What whoever wrote the dump says of it. */
    default void about(String name, String value) {
      // most need not know
    }

    /** A module has attached metadata to the next key. The key is read without it. */
    default void keyMetadataSkipped() {
      // the value is complete without it
    }

    /**
     * The Valkey node that wrote the dump was importing these slots, both inclusive. Its keys in
     * them are an incomplete copy, and another node still owns them.
     */
    default void importingSlots(int first, int last) {
      throw new RdbException(
          "it was saved while slots "
              + first
              + "-"
              + last
              + " were migrating to this Valkey node, so their keys are incomplete; try again"
              + " when the migration has ended");
    }

    /** A library of functions. */
    void function(byte[] code);
  }

  /** In Redis's dumps; Valkey uses the number for {@link #SLOT_IMPORT}. */
  static final int KEY_METADATA = 243;

  private static final int NO_EVICT = 241;

  /** In Redis's dumps; Valkey uses the number for {@link #INLINE_UPDATE}. */
  private static final int HASH_TEMPLATE = 242;

  private static final int INLINE_UPDATE = 242;
  private static final int SLOT_IMPORT = 243;
  private static final int SLOT_INFO = 244;
  private static final int FUNCTION = 245;
  private static final int MODULE_AUX = 247;
  private static final int IDLE = 248;
  private static final int FREQUENCY = 249;
  private static final int AUX = 250;
  private static final int SIZES = 251;
  private static final int EXPIRE_MILLIS = 252;
  private static final int EXPIRE_SECONDS = 253;
  private static final int DATABASE = 254;
  private static final int END = 255;

  /** Types count up from 0 and opcodes down from 255; no key follows an opcode. */
  private static final int LAST_TYPE = 127;

  /** Since this version there is a checksum behind the end. */
  private static final int WITH_CHECKSUM = 5;

  private final RdbInput in;
  private final Content to;
  private long database;
  private long expireAt = -1;
  private boolean hasNoEvictMark;

  private RdbReader(RdbInput in, Content to) {
    this.in = in;
    this.to = to;
  }

  /**
   * Reads up to the end of the dump, and not a byte further.
   *
   * @throws RdbException when it is none, is damaged, or holds what is not known
   */
  public static void read(RdbInput in, Content to) {
    in.beginChecksum();
    byte[] head = in.readBytes(9);
    String text = new String(head, StandardCharsets.ISO_8859_1);
    if (text.startsWith("VCS")) {
      throw new RdbException(
          "this is a compressed stream (VCS) of Valkey, which Pontoon does not read; save the dump"
              + " again after CONFIG SET rdbcompression yes, or import from the server with"
              + " --scan");
    }
    if (!text.matches("REDIS[0-9]{4}|VALKEY[0-9]{3}")) {
      throw new RdbException(
          "this is no RDB file: it does not begin with REDIS or VALKEY and a version");
    }
    in.version(Integer.parseInt(text.replaceAll("[A-Z]", "")));
    RdbReader reader = new RdbReader(in, to);
    int code = in.readByte();
    while (code != END) {
      reader.take(code);
      code = in.readByte();
    }
    if (in.version() >= WITH_CHECKSUM) {
      long sum = in.checksum();
      long written = in.readLittleEndian(8);
      if (written != 0 && written != sum) { // 0: Redis was told to write none
        throw new RdbException("the checksum at its end is wrong: it is damaged somewhere");
      }
    }
  }

  private void take(int code) {
    switch (code) {
      case DATABASE -> database = in.readLength();
      case EXPIRE_MILLIS -> expireAt = in.readLittleEndian(8);
      case EXPIRE_SECONDS -> expireAt = 1000 * in.readLittleEndian(4);
      case IDLE -> in.readLength();
      case FREQUENCY -> in.readByte();
      case AUX -> {
        String name = new String(in.readString(), StandardCharsets.UTF_8);
        String value = new String(in.readString(), StandardCharsets.UTF_8);
        if (name.equals(RdbWriter.ACTIVE_TIMES)) {
          in.activeTimes(value);
        } else {
          to.about(name, value);
        }
      }
      case SIZES -> {
        in.readLength();
        in.readLength();
      }
      case SLOT_INFO -> {
        in.readLength();
        in.readLength();
        in.readLength();
      }
      case FUNCTION -> to.function(in.readString());
      case MODULE_AUX ->
          SpellingDictionaries.read(in, each -> to.about(SpellingDictionaries.ABOUT, each));
      default -> {
        if (code == SLOT_IMPORT && RdbVersion.isValkey(in.version())) {
          readSlotImport();
        } else if (code == KEY_METADATA) {
          UnsupportedValues.skipKeyMetadata(in);
          to.keyMetadataSkipped();
        } else if (isNoEvictMark(code, in.version())) {
          hasNoEvictMark = true;
        } else if (code == HASH_TEMPLATE
            && RdbVersion.isRedisFrom(RdbVersion.REDIS_8_10, in.version())) {
          in.templates().define();
        } else if (code == INLINE_UPDATE && in.version() > RdbVersion.VALKEY_9) {
          throw new RdbException(
              "it has the inline updates of Valkey's forkless save, which Pontoon does not read;"
                  + " save the dump with a fork, or import from the server with --scan");
        } else if (code > LAST_TYPE) {
          throw ValueReader.unknown(code, in);
        } else {
          readKey(code);
        }
      }
    }
  }

  static boolean isNoEvictMark(int code, int version) {
    return code == NO_EVICT && RdbVersion.isRedisFrom(RdbVersion.REDIS_8_10, version);
  }

  private void readSlotImport() {
    in.skipString(); // the name of the job
    for (long ranges = in.readLength(); ranges > 0; ranges--) {
      to.importingSlots((int) in.readLength(), (int) in.readLength());
    }
  }

  private void readKey(int form) {
    byte[] key = in.readString();
    ValueVisitor value = to.keyBegins(database, key, expireAt);
    if (hasNoEvictMark) {
      hasNoEvictMark = false;
      value.noEvictMark();
    }
    String skipped;
    try {
      skipped = ValueReader.readOrSkip(form, in, value);
    } catch (RdbException damaged) {
      String name = new String(key, 0, Math.min(key.length, 100), StandardCharsets.UTF_8);
      throw new RdbException("key '" + name + "': " + damaged.getMessage());
    }
    in.activeTimes("");
    if (skipped != null) {
      to.untold(skipped);
    }
    to.keyEnds();
    expireAt = -1;
  }
}
