package io.pontoon.node.search.query;

import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Opens a task at its first step, and refuses to continue it after the index has changed. The task
 * holds IDs and positions, which would then point into freed memory.
 */
@NullMarked
public final class DeferredTask implements QueryTask {
  private final IndexContents contents;
  private final Supplier<QueryTask> opener;
  private @Nullable QueryTask task;
  private long changes;

  public DeferredTask(IndexContents contents, Supplier<QueryTask> opener) {
    this.contents = contents;
    this.opener = opener;
  }

  @Override
  public boolean step(Budget budget) {
    if (task == null) {
      changes = contents.changes();
      task = opener.get();
    }
    if (changes != contents.changes()) {
      throw new IllegalStateException("the index has changed while a query was open");
    }
    return task.step(budget);
  }

  @Override
  public byte[] result() {
    return Objects.requireNonNull(task).result();
  }

  @Override
  public long heapBytes() {
    return task == null ? 0 : task.heapBytes();
  }
}
