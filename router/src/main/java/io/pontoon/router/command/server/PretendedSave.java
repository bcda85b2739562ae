package io.pontoon.router.command.server;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.LocalCommand;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a Redis command that would save a dump, such as SAVE. It gives Redis's usual reply, since
 * libraries send such commands, but logs once an hour that no backup was made. One for each command
 * and loop.
 */
@NullMarked
final class PretendedSave implements LocalCommand.Writing {
  private static final Logger log = LoggerFactory.getLogger(PretendedSave.class);
  private static final long PAUSE_NANOS = TimeUnit.HOURS.toNanos(1);

  private final String name;
  private final LocalCommand.Writing reply;
  private @Nullable Long warnedAt;

  PretendedSave(String name, LocalCommand.Writing reply) {
    this.name = name;
    this.reply = reply;
  }

  @Override
  public void run(Args args, ClientContext client, RespWriter to) {
    if (warnedAt == null || client.now() - warnedAt >= PAUSE_NANOS) {
      warnedAt = client.now();
      log.warn(
          "client {} sent {}, whose reply does not mean that a backup exists: SAVE, BGSAVE and"
              + " BGREWRITEAOF write no file; use 'pontoon backup' or BACKUP PATH",
          client.state().address(),
          name);
    }
    reply.run(args, client, to);
  }
}
