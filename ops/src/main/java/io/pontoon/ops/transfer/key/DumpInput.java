package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.RdbInput;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.NullMarked;

/** Opens a file or a connection for reading in the RDB format. */
@NullMarked
public final class DumpInput {
  /** The maximum length of a string, as in Redis. Longer strings are skipped. */
  public static final int STRING_MAX = 512 << 20;

  private DumpInput() {}

  /** A read that fails throws a {@link TransferException} that names {@code source}. */
  public static RdbInput of(InputStream from, Object source) {
    return new RdbInput(
        (to, at, most) -> {
          try {
            return from.read(to, at, most);
          } catch (IOException e) {
            throw new TransferException("cannot read from " + source + ": " + e.getMessage(), e);
          }
        },
        STRING_MAX);
  }
}
