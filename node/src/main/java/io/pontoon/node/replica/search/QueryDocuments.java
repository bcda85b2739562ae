package io.pontoon.node.replica.search;

import io.pontoon.common.search.catalog.QueryStep;
import io.pontoon.common.search.catalog.StepReply;
import io.pontoon.node.search.task.Documents;
import io.pontoon.node.store.Keyspace;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The keys from which a query loads fields. It records if a key's committed value cannot be read.
 */
@NullMarked
final class QueryDocuments implements Documents {
  private final GroupState group;
  private final LiveIndex index;
  private final DirtyKeys dirty;
  private final QueryStep step;

  /** The time that is recorded as the last use of the keys that the query reads. */
  private final long millis;

  private StepReply.@Nullable Status obstacle;

  QueryDocuments(Feed feed, QueryStep step, long millis) {
    this.millis = millis;
    this.group = feed.owner().state();
    this.index = feed.index();
    this.dirty = feed.dirty();
    this.step = step;
  }

  /** Why the query must restart; null if it need not. */
  StepReply.@Nullable Status obstacle() {
    return obstacle;
  }

  @Override
  public Keyspace keyspace() {
    return group.keyspace();
  }

  @Override
  public long find(byte[] key) {
    byte[] name = index.name(text(key));
    long entry =
        state(key) == State.HELD
            ? Keyspace.ABSENT
            : group.keyspace().find(name, 0, name.length, group.stamp().getAsLong());
    if (entry != Keyspace.ABSENT) {
      group.keyspace().use().touch(entry, millis, name);
    }
    return entry;
  }

  @Override
  public State state(byte[] key) {
    String text = text(key);
    boolean isDirty = dirty.contains(text);
    if (group.slots().mustCheck(step.epoch()) || !group.keyspace().hidden().isEmpty() || isDirty) {
      byte[] name = index.name(text);
      int slot = group.keyspace().rules().slot(name);
      if (group.keyspace().hidden().contains(slot)
          || (isDirty && group.slots().redirects(slot, step.epoch()))) {
        obstacle = StepReply.Status.SLOT_LEFT;
        return State.HELD;
      }
      if (isDirty && group.isHeld(name) && !group.isOpenBy(step.transaction())) {
        obstacle = obstacle == null ? StepReply.Status.WAITING : obstacle;
        return State.HELD;
      }
    }
    return isDirty ? State.CHANGED : State.INDEXED;
  }

  private static String text(byte[] key) {
    return new String(key, StandardCharsets.ISO_8859_1);
  }
}
