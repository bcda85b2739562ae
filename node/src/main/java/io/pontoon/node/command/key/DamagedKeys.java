package io.pontoon.node.command.key;

import io.pontoon.common.command.KeyCursor;
import io.pontoon.node.command.Execution;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.encoding.DamagedValueException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Ends a command that has failed on a damaged value with an error reply. Every replica fails at the
 * same step, so they stay equal, although a write may have been executed in part.
 */
@NullMarked
public final class DamagedKeys {
  /**
   * The most bytes of a key that the error quotes, so that the reply is always short enough to be
   * stored for retries.
   */
  private static final int NAME_MAX = 100;

  private DamagedKeys() {}

  /**
   * Writes the error reply. If no damage explains the exception it is rethrown, because a bug must
   * stop the node.
   */
  public static void reply(Execution x, RuntimeException thrown) {
    Finding finding = find(x);
    if (finding == null && !(thrown instanceof DamagedValueException)) {
      throw thrown;
    }
    assert finding != null || !KeyspaceCheck.run(x.keyspace).isEmpty() : thrown;
    x.keyspace.discardDraft();
    x.changes.failedMidway();
    x.result.fail(
        "ERR "
            + (finding == null
                ? Finding.error("a stored value", DamagedValueException.problem(thrown))
                : Finding.error("the key " + excerpt(finding.quotedKey()), finding.problem()))
            + (x.spec().isWrite() ? ". This command may have been executed in part" : ""));
  }

  private static @Nullable Finding find(Execution x) {
    Finding finding = null;
    KeyCursor keys = new KeyCursor();
    for (keys.reset(x.spec(), x.args); finding == null && keys.next(); ) {
      byte[] key = x.args.bytes(keys.index());
      long entry = x.keyspace.find(key, 0, key.length, Long.MIN_VALUE);
      finding = entry == Keyspace.ABSENT ? null : KeyspaceCheck.ofValue(x.keyspace, entry);
    }
    return finding;
  }

  private static String excerpt(String name) {
    return name.length() <= NAME_MAX ? name : name.substring(0, NAME_MAX) + "...";
  }
}
