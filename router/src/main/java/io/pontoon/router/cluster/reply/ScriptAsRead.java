package io.pontoon.router.cluster.reply;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.script.Invocation;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;

/**
 * Receives the reply to a script that the router has resent as a read, because a full disk kept the
 * script out of the log. As in Redis, the script then fails only if it tries to write.
 */
@NullMarked
public final class ScriptAsRead implements ReplySink {
  /** The command IDs of a script that may write, and of one that may not. */
  public static final int WRITE_ID = CommandTable.standard().internal("run_script").id();

  public static final int READ_ID = CommandTable.standard().internal("run_script_ro").id();

  private final ReplySink sink;
  private final Failure diskFull;

  public ScriptAsRead(ReplySink sink, Failure diskFull) {
    this.sink = sink;
    this.diskFull = diskFull;
  }

  @Override
  public Timing timing() {
    return sink.timing();
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    // A script that uses pcall may return the error within a table.
    if ((from[offset] == '-' || from[offset] == '*')
        && new String(from, offset, length, StandardCharsets.ISO_8859_1)
            .contains(Invocation.WRITE_REFUSED)) {
      sink.onError(diskFull);
    } else {
      sink.onReply(from, offset, length);
    }
  }

  @Override
  public void onError(Failure failure) {
    sink.onError(failure);
  }

  @Override
  public void onMoved() {
    sink.onMoved();
  }

  @Override
  public boolean isForClient() {
    return sink.isForClient();
  }
}
