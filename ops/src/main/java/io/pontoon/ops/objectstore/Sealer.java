package io.pontoon.ops.objectstore;

import io.pontoon.common.config.ArchiveConfig;
import io.pontoon.common.config.StartupException;
import io.pontoon.common.config.choice.Encryption;
import io.pontoon.common.env.Randomness;
import io.pontoon.ops.objectstore.SealException.Kind;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Compresses and encrypts one object, and binds it to its name. A sealed object is a {@link
 * SealHeader}, then one chunk for each MiB of content: flags (1), length (4) and the bytes from
 * {@link ChunkGuard}. Each object has a random key, wrapped by a master key as in RFC 3394.
 * Thread-safe if its randomness is.
 */
@NullMarked
public final class Sealer {
  public static final int CONTENT_BYTES_MAX = 64 << 20;

  private static final int CHUNK_BYTES = 1 << 20;
  private static final int CHUNK_PREFIX_BYTES = 1 + Integer.BYTES;
  private static final int SAMPLE_BYTES = 32 << 10;

  /**
   * A sample must shrink by an eighth. The keys and lengths between incompressible values save a
   * few percent, which is not worth most of the archiver's processor time.
   */
  private static final int DEFLATED_SAMPLE_BYTES_MAX = SAMPLE_BYTES - SAMPLE_BYTES / 8;

  private static final int KEY_BYTES = 32;
  private static final int DEFLATED = 1;
  private static final int LAST = 2;

  private final @Nullable MasterKeys keys;

  /**
   * The source of the objects' random keys; null if objects are written unencrypted, and
   * unencrypted ones are accepted.
   */
  private final @Nullable Randomness randomness;

  private Sealer(@Nullable MasterKeys keys, @Nullable Randomness randomness) {
    this.keys = keys;
    this.randomness = randomness;
  }

  public static Sealer unencrypted() {
    return new Sealer(null, null);
  }

  /**
   * Returns a sealer that encrypts. It refuses unencrypted objects, which anyone with write access
   * to the store could forge.
   */
  public static Sealer encrypting(MasterKeys keys, Randomness randomness) {
    return new Sealer(keys, randomness);
  }

  /** The sealer of a process that writes an archive. */
  public static Sealer forWriting(ArchiveConfig config) throws StartupException {
    if (config.get(ArchiveConfig.ENCRYPTION) != Encryption.NONE
        && !config.has(ArchiveConfig.KEY_FILE)) {
      throw StartupException.configuration(
          "an archive is encrypted, so it needs a key file: %s and pass --archive.key-file archive.key, or pass --archive.encryption none"
              .formatted(MasterKeys.HOW_TO_CREATE));
    }
    return forReading(config);
  }

  /** As {@link #forWriting}, but without a key file it opens unencrypted objects. */
  public static Sealer forReading(ArchiveConfig config) throws StartupException {
    if (!config.has(ArchiveConfig.KEY_FILE)) {
      return unencrypted();
    }
    boolean encrypts = config.get(ArchiveConfig.ENCRYPTION) != Encryption.NONE;
    return new Sealer(
        MasterKeys.read(config.get(ArchiveConfig.KEY_FILE)), encrypts ? Randomness.system() : null);
  }

  /**
   * Returns the bytes to store.
   *
   * @param name relative to the archive's URL, so that a whole archive can be moved
   */
  public byte[] seal(String name, byte[] content) {
    if (content.length > CONTENT_BYTES_MAX) {
      throw new IllegalArgumentException(name + " has " + content.length + " bytes");
    }
    SealHeader header = new SealHeader(name, content.length, 0, "", new byte[0]);
    SecretKey key = null;
    if (keys != null && randomness != null) {
      MasterKeys.Key master = keys.first();
      key = randomKey(randomness);
      header =
          new SealHeader(
              name, content.length, master.fingerprint(), master.name(), wrap(master, key));
    }
    List<byte[]> parts = new ArrayList<>(List.of(header.encode()));
    addChunks(content, new ChunkGuard(parts.getFirst(), key), parts);
    ByteBuffer object = ByteBuffer.allocate(parts.stream().mapToInt(part -> part.length).sum());
    parts.forEach(object::put);
    return object.array();
  }

  private static void addChunks(byte[] content, ChunkGuard guard, List<byte[]> parts) {
    byte[] scratch = new byte[Math.min(CHUNK_BYTES, content.length)];
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED, true)) {
      int at = 0;
      do {
        int length = Math.min(CHUNK_BYTES, content.length - at);
        ByteBuffer chunk = ByteBuffer.wrap(content, at, length).slice();
        at += length;
        int deflated =
            isWorthDeflating(deflater, chunk, scratch)
                ? deflate(deflater, chunk.duplicate(), scratch)
                : -1;
        byte flags = (byte) ((deflated >= 0 ? DEFLATED : 0) | (at == content.length ? LAST : 0));
        byte[] stored =
            guard.protect(flags, deflated >= 0 ? ByteBuffer.wrap(scratch, 0, deflated) : chunk);
        parts.add(ByteBuffer.allocate(CHUNK_PREFIX_BYTES).put(flags).putInt(stored.length).array());
        parts.add(stored);
      } while (at < content.length);
    }
  }

  /** Deflate is slowest on incompressible data, so a sample decides about a large chunk. */
  private static boolean isWorthDeflating(Deflater deflater, ByteBuffer chunk, byte[] scratch) {
    if (chunk.remaining() < 4 * SAMPLE_BYTES) {
      return true;
    }
    int deflated = deflate(deflater, chunk.slice(chunk.remaining() / 2, SAMPLE_BYTES), scratch);
    return deflated >= 0 && deflated <= DEFLATED_SAMPLE_BYTES_MAX;
  }

  /** Returns the compressed length, or -1 if that is not less than the input's. */
  private static int deflate(Deflater deflater, ByteBuffer input, byte[] output) {
    int room = input.remaining();
    deflater.reset();
    deflater.setInput(input);
    deflater.finish();
    int length = deflater.deflate(output, 0, room);
    return deflater.finished() && length < room ? length : -1;
  }

  /** Returns the content of the object that is stored under {@code name}. */
  public byte[] open(String name, byte[] object) throws SealException {
    ByteBuffer in = ByteBuffer.wrap(object);
    SealHeader header = SealHeader.decode(name, in);
    if (!header.name().equals(name)) {
      throw new SealException(
          Kind.FOREIGN,
          "the object %s is foreign: it was written as %s; move it out of the archive, or replace it with a copy of the original"
              .formatted(name, header.name().replaceAll("\\p{Cntrl}", "?")));
    }
    ChunkGuard guard = new ChunkGuard(Arrays.copyOf(object, in.position()), keyOf(header));
    byte[] content = new byte[header.contentBytes()];
    try (Inflater inflater = new Inflater(true)) {
      int at = 0;
      do {
        int length = Math.min(CHUNK_BYTES, content.length - at);
        readChunk(name, in, guard, inflater, ByteBuffer.wrap(content, at, length));
        at += length;
      } while (at < content.length);
    }
    if (in.hasRemaining()) {
      throw SealException.damaged(name, "it has bytes after its end");
    }
    return content;
  }

  private static void readChunk(
      String name, ByteBuffer in, ChunkGuard guard, Inflater inflater, ByteBuffer out)
      throws SealException {
    if (in.remaining() < CHUNK_PREFIX_BYTES) {
      throw SealException.damaged(name, "it is cut off");
    }
    byte flags = in.get();
    int length = in.getInt();
    if (length < 0 || length > in.remaining()) {
      throw SealException.damaged(name, "it is cut off");
    }
    byte[] chunk = guard.check(flags, in.slice(in.position(), length));
    in.position(in.position() + length);
    if (chunk == null) {
      throw SealException.damaged(name, "its content fails its checksum");
    }
    boolean isLast = out.limit() == out.capacity();
    try {
      if ((flags & DEFLATED) != 0) {
        inflater.reset();
        inflater.setInput(chunk);
        inflater.inflate(out);
      } else if (chunk.length == out.remaining()) {
        out.put(chunk);
      }
    } catch (DataFormatException invalid) {
      throw SealException.damaged(name, "it cannot be decompressed");
    }
    if (out.hasRemaining() || isLast != ((flags & LAST) != 0)) {
      throw SealException.damaged(name, "its size differs from that in its header");
    }
  }

  private @Nullable SecretKey keyOf(SealHeader header) throws SealException {
    if (!header.isEncrypted()) {
      if (randomness != null) {
        throw new SealException(
            Kind.WRONG_KEY,
            "the object %s is not encrypted, but a key was given; if it was written without encryption, pass --archive.encryption none"
                .formatted(header.name()));
      }
      return null;
    }
    MasterKeys.Key master = keys == null ? null : keys.find(header.fingerprint()).orElse(null);
    if (master == null) {
      throw wrongKey(header);
    }
    try {
      Cipher cipher = Cipher.getInstance("AES/KW/NoPadding");
      cipher.init(Cipher.UNWRAP_MODE, master.secret());
      return (SecretKey) cipher.unwrap(header.wrappedKey(), "AES", Cipher.SECRET_KEY);
    } catch (GeneralSecurityException changed) {
      throw SealException.damaged(header.name(), "its key cannot be decrypted");
    }
  }

  private SealException wrongKey(SealHeader header) {
    String key =
        "%s%016x"
            .formatted(
                header.keyName().isEmpty()
                    ? "with fingerprint "
                    : "'" + header.keyName().replaceAll("\\p{Cntrl}", "?") + "', fingerprint ",
                header.fingerprint());
    return new SealException(
        Kind.WRONG_KEY,
        keys == null
            ? "the object %s is encrypted with the key %s; pass its key file with --archive.key-file"
                .formatted(header.name(), key)
            : "wrong key: the object %s is encrypted with the key %s, which is not in %s; add that key to the file, or pass another --archive.key-file"
                .formatted(header.name(), key, keys.origin()));
  }

  private static SecretKey randomKey(Randomness randomness) {
    ByteBuffer bytes = ByteBuffer.allocate(KEY_BYTES);
    while (bytes.hasRemaining()) {
      bytes.putLong(randomness.nextLong());
    }
    return new SecretKeySpec(bytes.array(), "AES");
  }

  private static byte[] wrap(MasterKeys.Key master, SecretKey key) {
    try {
      Cipher cipher = Cipher.getInstance("AES/KW/NoPadding");
      cipher.init(Cipher.WRAP_MODE, master.secret());
      return cipher.wrap(key);
    } catch (GeneralSecurityException impossible) {
      throw new AssertionError("every JDK has AES key wrapping", impossible);
    }
  }
}
