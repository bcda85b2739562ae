package io.pontoon.node.command.stream;

import io.pontoon.common.resp.Args;
import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Applies a deleting command's policy to the consumer groups that refer to the deleted entries. */
@NullMarked
final class StreamReferences {
  enum Policy {
    /** Deleted entries stay pending. */
    KEEPREF,
    /** Deleted entries are removed from every group's pending list. */
    DELREF,
    /** Only entries that every group has read and acknowledged are deleted. */
    ACKED;

    /** The policy that argument {@code i} names, or null. */
    static @Nullable Policy at(Args args, int i) {
      return args.is(i, "KEEPREF")
          ? KEEPREF
          : args.is(i, "DELREF") ? DELREF : args.is(i, "ACKED") ? ACKED : null;
    }
  }

  private final Streams stream;
  private final Policy policy;
  private final List<StreamGroup> groups = new ArrayList<>();

  /** The last id that all groups have read. */
  private StreamId readByAll = StreamId.MAX;

  StreamReferences(Streams stream, Policy policy) {
    this.stream = stream;
    this.policy = policy;
    if (policy != Policy.KEEPREF) {
      stream.groups().visit(groups::add);
      stream.groups().countVisits(groups.size());
    }
    for (StreamGroup group : groups) {
      readByAll = readByAll.isAfter(group.lastId) ? group.lastId : readByAll;
    }
  }

  /** The highest id that the policy may allow to be deleted. */
  StreamId lastDeletable() {
    return policy == Policy.ACKED ? readByAll : StreamId.MAX;
  }

  /**
   * Returns whether the entry may be deleted. With DELREF, also removes it from the pending lists.
   */
  boolean release(StreamId id) {
    if (policy == Policy.ACKED) {
      return !id.isAfter(readByAll)
          && groups.stream().allMatch(group -> stream.groups().pending(group, id) == null);
    }
    groups.forEach(group -> stream.groups().acknowledge(group, id));
    return true;
  }
}
