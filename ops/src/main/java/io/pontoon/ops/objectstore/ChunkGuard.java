package io.pontoon.ops.objectstore;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Protects the chunks of one object, in order: with AES-256-GCM, or without a key with CRC-32C.
 * Both cover the object's header, the chunk's number and its flags, so chunks cannot be reordered,
 * dropped or taken from another object.
 */
@NullMarked
final class ChunkGuard {
  private static final int TAG_BITS = 128;

  /**
   * The size of each cipher call. It is small because the JVM uses the processor's AES instructions
   * only in methods that are called often.
   */
  private static final int PIECE_BYTES = 2048;

  private static final int NONCE_BYTES = 12;

  /** A process calls {@link #warmUp} once it has decrypted so many bytes. */
  private static final long WARM_UP_BYTES = 16 << 20;

  private static final int WARM_UP_CALLS = 16_000;
  private static final AtomicLong DECRYPTED_BYTES = new AtomicLong();

  private final byte[] header;
  private final @Nullable SecretKey key;
  private int chunks;

  /** The key must not be used for any other object, because the nonces always start at 0. */
  ChunkGuard(byte[] header, @Nullable SecretKey key) {
    this.header = header;
    this.key = key;
  }

  byte[] protect(byte flags, ByteBuffer chunk) {
    byte[] nonce = nextNonce(flags);
    if (key == null) {
      int checksum = checksum(nonce, chunk.duplicate());
      return ByteBuffer.allocate(chunk.remaining() + Integer.BYTES)
          .put(chunk)
          .putInt(checksum)
          .array();
    }
    try {
      return crypt(Cipher.ENCRYPT_MODE, key, nonce, chunk);
    } catch (GeneralSecurityException impossible) {
      throw new AssertionError("every JDK has AES-256-GCM", impossible);
    }
  }

  /** Returns the chunk, or null if it fails the integrity check. */
  byte @Nullable [] check(byte flags, ByteBuffer stored) {
    byte[] nonce = nextNonce(flags);
    int length = stored.remaining() - (key == null ? Integer.BYTES : TAG_BITS / Byte.SIZE);
    if (length < 0) {
      return null;
    }
    if (key == null) {
      int start = stored.arrayOffset();
      return stored.getInt(length) == checksum(nonce, stored.slice(0, length))
          ? Arrays.copyOfRange(stored.array(), start, start + length)
          : null;
    }
    try {
      long before = DECRYPTED_BYTES.getAndAdd(length);
      if (before < WARM_UP_BYTES && before + length >= WARM_UP_BYTES) {
        warmUp();
      }
      return crypt(Cipher.DECRYPT_MODE, key, nonce, stored);
    } catch (AEADBadTagException changed) {
      return null;
    } catch (GeneralSecurityException impossible) {
      throw new AssertionError("every JDK has AES-256-GCM", impossible);
    }
  }

  /**
   * Decrypts many short messages. A chunk must be decrypted in one call, so gigabytes would pass
   * before the JVM used the processor's AES instructions.
   */
  private static void warmUp() throws GeneralSecurityException {
    SecretKey unused = new SecretKeySpec(new byte[32], "AES");
    GCMParameterSpec nonce = new GCMParameterSpec(TAG_BITS, new byte[NONCE_BYTES]);
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(Cipher.ENCRYPT_MODE, unused, nonce);
    byte[] message = cipher.doFinal(new byte[PIECE_BYTES / 2]);
    cipher.init(Cipher.DECRYPT_MODE, unused, nonce);
    for (int i = 0; i < WARM_UP_CALLS; i++) {
      cipher.doFinal(message);
    }
  }

  private byte[] nextNonce(byte flags) {
    return ByteBuffer.allocate(NONCE_BYTES).putInt(chunks++).put(flags).array();
  }

  private byte[] crypt(int mode, SecretKey secret, byte[] nonce, ByteBuffer input)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, secret, new GCMParameterSpec(TAG_BITS, nonce));
    cipher.updateAAD(header);
    int at = input.arrayOffset() + input.position();
    int end = at + input.remaining();
    if (mode == Cipher.DECRYPT_MODE) {
      return cipher.doFinal(input.array(), at, end - at); // Decryption buffers everything.
    }
    byte[] output = new byte[cipher.getOutputSize(end - at)];
    int written = 0;
    for (; end - at > PIECE_BYTES; at += PIECE_BYTES) {
      written += cipher.update(input.array(), at, PIECE_BYTES, output, written);
    }
    cipher.doFinal(input.array(), at, end - at, output, written);
    return output;
  }

  private int checksum(byte[] nonce, ByteBuffer chunk) {
    CRC32C crc = new CRC32C();
    crc.update(header);
    crc.update(nonce);
    crc.update(chunk);
    return (int) crc.getValue();
  }
}
