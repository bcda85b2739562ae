package io.pontoon.node.command;

import io.pontoon.node.store.Journals;
import io.pontoon.node.transaction.Transactions;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Is shown what a replay does to the keys of a group. Nodes have none. It sees trial runs too, and
 * learns from the {@link Journals} which changes are undone. It sees nothing of moving slots.
 *
 * <p>A recorder must change no key. The work that it causes in the store must not be counted,
 * because the counts decide which commands are deferred. Key names include their database's prefix.
 */
@NullMarked
public interface CallRecorder extends Journals.Listener {
  /** Called before each command, also inside a script or a transaction, and before those too. */
  void beforeCall(Execution x);

  /** Called after the command, whose reply begins at {@code replyAt}. */
  void afterCall(Execution x, int replyAt);

  /** Called when a command, an expiry or an eviction has changed a key. */
  void changed(byte[] name, int offset, int length);

  /** The current command may change its keys without a call of {@link #changed}. */
  void mayChangeKeys();

  /** Called when expired fields of a hash were removed, and the key with the last one. */
  void fieldsExpired(byte[] name, List<byte[]> fields);

  /** Called before the current command flushes or swaps databases. */
  void beforeFlushOrSwap(Execution x);

  /** The calls until {@link #afterCommit} are those of a prepared transaction. */
  void beforeCommit(Transactions.Id id);

  void afterCommit();
}
