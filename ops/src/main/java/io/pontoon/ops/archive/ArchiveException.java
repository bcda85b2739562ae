package io.pontoon.ops.archive;

import io.pontoon.ops.objectstore.SealException;
import io.pontoon.ops.objectstore.StoreException;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An archive operation has failed. The message names the cause and the remedy. */
@NullMarked
public final class ArchiveException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean isDamage;

  private ArchiveException(String message, boolean isDamage, @Nullable Throwable cause) {
    super(message, cause);
    this.isDamage = isDamage;
  }

  /** The error for an intact archive that does not have what was asked for. */
  public static ArchiveException refused(String message) {
    return new ArchiveException(message, false, null);
  }

  /** The error for a damaged object. {@code what} names the object and its fault. */
  public static ArchiveException damaged(String what) {
    return damaged(what, null);
  }

  public static ArchiveException damaged(String what, @Nullable Throwable cause) {
    return new ArchiveException(
        what
            + "; bring the object back from a copy or an older version, or restore a point that"
            + " does not need it",
        true,
        cause);
  }

  /** Whether an object is missing, damaged, foreign, or encrypted with another key. */
  public static boolean isUnusable(IOException failure) {
    return isDamage(failure) || failure instanceof SealException;
  }

  /** Whether one object cannot be used, although the store may serve others. */
  public static boolean isUnreadable(IOException failure) {
    return isUnusable(failure)
        || (failure instanceof StoreException store
            && (store.kind() == StoreException.Kind.DENIED
                || store.kind() == StoreException.Kind.INVALID));
  }

  /**
   * The error for a timeline with a {@link Branch}. {@code what} names the branches and the remedy.
   */
  static ArchiveException branched(String what) {
    return new ArchiveException(what, true, null);
  }

  /** Whether an object is missing, damaged or foreign, as opposed to unreachable or locked. */
  public static boolean isDamage(IOException failure) {
    return switch (failure) {
      case ArchiveException archive -> archive.isDamage;
      case StoreException store -> store.kind() == StoreException.Kind.MISSING;
      case SealException seal ->
          seal.kind() == SealException.Kind.DAMAGED || seal.kind() == SealException.Kind.FOREIGN;
      default -> false;
    };
  }
}
