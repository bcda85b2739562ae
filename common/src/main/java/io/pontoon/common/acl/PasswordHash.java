package io.pontoon.common.acl;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * A password as it is stored: PBKDF2-HMAC-SHA256 (RFC 8018) with a salt. Its input is the
 * password's SHA-256, because that is all that a rule {@code #hash} from a Redis tells.
 *
 * <p>It is written as 64 hexadecimal digits, which is what tools expect of {@code ACL GETUSER}: a
 * mark of five bytes that tells it from a SHA-256, the cost, ten bytes of salt and sixteen of key.
 *
 * @param text those digits, in lower case
 */
public record PasswordHash(String text) {
  /** The binary logarithm of the number of iterations for new passwords. */
  public static final int COST = 16;

  public static final int SALT_BYTES = 10;

  private static final String MARK = "706b646632";
  private static final int COST_MAX = 20;
  private static final int KEY_BYTES = 16;
  private static final int SALT_AT = MARK.length() + 2;
  private static final int KEY_AT = SALT_AT + 2 * SALT_BYTES;
  private static final HexFormat HEX = HexFormat.of();

  /** Whether 64 hexadecimal digits are such a hash, and not a SHA-256. */
  public static boolean isOne(String digits) {
    return digits.startsWith(MARK) && cost(digits) <= COST_MAX;
  }

  private static int cost(String digits) {
    return HexFormat.fromHexDigits(digits, MARK.length(), SALT_AT);
  }

  /** What all other methods take in place of the password. Quick. */
  public static byte[] digest(byte[] password) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(password);
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /** Hashes a password. Slow: tens of milliseconds at {@link #COST}. */
  public static PasswordHash of(byte[] digest, int cost, byte[] salt) {
    PBEKeySpec input =
        new PBEKeySpec(HEX.formatHex(digest).toCharArray(), salt, 1 << cost, KEY_BYTES * Byte.SIZE);
    try {
      byte[] key =
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(input).getEncoded();
      return new PasswordHash(
          MARK + HEX.toHexDigits((byte) cost) + HEX.formatHex(salt) + HEX.formatHex(key));
    } catch (GeneralSecurityException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /** Another password with the same salt and cost. Slow. */
  PasswordHash sibling(byte[] digest) {
    return of(digest, cost(text), HEX.parseHex(text, SALT_AT, KEY_AT));
  }

  boolean isSibling(PasswordHash other) {
    return text.regionMatches(0, other.text, 0, KEY_AT);
  }

  /** Whether it is the hash of this password. Slow. */
  public boolean matches(byte[] digest) {
    return isSame(sibling(digest));
  }

  /** In constant time. */
  boolean isSame(PasswordHash other) {
    return MessageDigest.isEqual(HEX.parseHex(text), HEX.parseHex(other.text));
  }

  /** Which of these is the hash of the password; null for none. Slow, once for each salt. */
  public static PasswordHash find(Iterable<PasswordHash> hashes, byte[] digest) {
    PasswordHash tried = null;
    for (PasswordHash hash : hashes) {
      tried = tried != null && tried.isSibling(hash) ? tried : hash.sibling(digest);
      if (hash.isSame(tried)) {
        return hash;
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return "(redacted)";
  }
}
