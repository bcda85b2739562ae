package io.pontoon.ops.transfer;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * What the user has asked for, besides the source and the target.
 *
 * @param retryMillis how long the source or the target may stay unavailable
 * @param acceptedSource the value of {@code --accept-source}; empty without it
 */
@NullMarked
public record ImportOptions(
    Set<Flag> flags, Path tempDirectory, long retryMillis, String acceptedSource) {
  /** The flags of {@code pontoon import} that have the same names. */
  public enum Flag {
    REPLACE,
    FLUSH,
    MERGE,
    SKIP_UNSUPPORTED,
    SCAN,
    UNTIL_CAUGHT_UP,
    COMPARE,
    READ_ONLY,
    ALLOW_EMPTY,
    /** Success needs a final comparison; set unless {@code --skip-compare} is given. */
    VERIFY
  }

  public static final int RETRY_SECONDS = 60;

  public ImportOptions(Set<Flag> flags, Path tempDirectory, long retryMillis) {
    this(flags, tempDirectory, retryMillis, "");
  }

  /** Options with the system's temporary directory and the default retry time. */
  public static ImportOptions of(Flag... flags) {
    Path temp = Path.of(System.getProperty("java.io.tmpdir"));
    return new ImportOptions(Set.of(flags), temp, RETRY_SECONDS * 1000L);
  }

  public ImportOptions withTempDirectory(Path directory) {
    return new ImportOptions(flags, directory, retryMillis, acceptedSource);
  }

  ImportOptions with(Flag flag) {
    Set<Flag> more = EnumSet.of(flag);
    more.addAll(flags);
    return new ImportOptions(more, tempDirectory, retryMillis, acceptedSource);
  }

  boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /**
   * Whether these are the flags that feed a standby. Only such an import waits for a source that is
   * absent at its start; for the others, that is more likely a mistyped address.
   */
  boolean mayFeedStandby() {
    return has(Flag.FLUSH) && !has(Flag.VERIFY) && !has(Flag.UNTIL_CAUGHT_UP);
  }

  /** Whether keys and function libraries that Pontoon has may be overwritten. */
  boolean overwrites() {
    return has(Flag.REPLACE) || has(Flag.FLUSH);
  }
}
