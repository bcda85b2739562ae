package io.pontoon.ops.archive.run;

import io.pontoon.ops.client.Endpoint;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.RespConnection;
import io.pontoon.ops.client.ServerException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A connection to a router that is opened again after a failure. Used by one thread. */
@NullMarked
public final class RouterPort implements ClusterPort {
  private static final int REPLY_MILLIS = 15_000;

  /** The timeout of {@code BACKUP BEGIN}, which waits up to a minute for slot migrations. */
  private static final int BACKUP_MILLIS = 90_000;

  private final Endpoint router;
  private @Nullable RespConnection connection;

  public RouterPort(Endpoint router) {
    this.router = router;
  }

  @Override
  public Reply ask(String... words) {
    try {
      if (connection == null) {
        connection = router.connect(REPLY_MILLIS);
      }
      return connection.within(words[0].equals("BACKUP") ? BACKUP_MILLIS : REPLY_MILLIS).ask(words);
    } catch (ServerException failed) {
      if (failed.error().isEmpty() || failed.error().startsWith("NOAUTH")) {
        close();
      }
      throw failed;
    }
  }

  @Override
  public void close() {
    if (connection != null) {
      connection.close();
      connection = null;
    }
  }
}
