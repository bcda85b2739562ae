package io.pontoon.node.replica.search;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.search.catalog.IndexEntry;
import io.pontoon.common.search.catalog.QueryGroups;
import io.pontoon.common.search.catalog.QueryStep;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The decoded arguments of {@code search_step}.
 *
 * @param groups null unless it is a query's first step
 */
@NullMarked
public record StepRequest(QueryStep step, Args args, @Nullable QueryGroups groups) {
  /** Throws {@link IllegalArgumentException} if the arguments are damaged. */
  public static StepRequest of(Args args, int group) {
    if (args.count() != 1 && args.count() < QueryStep.WORDS) {
      throw new IllegalArgumentException("too few arguments");
    }
    QueryStep step = MessageCodec.decode(QueryStep.class, args.bytes(0));
    if (args.count() == 1) {
      return new StepRequest(step, args, null);
    }
    byte[] slots = args.bytes(QueryStep.SLOTS);
    QueryGroups groups =
        step.joint()
            ? QueryGroups.decode(slots)
            : new QueryGroups(
                0,
                List.of(
                    new QueryGroups.Member(
                        group, slots, BitSet.valueOf(slots).cardinality(), false, 0)));
    if (groups.members().getFirst().group() != group) {
      throw new IllegalArgumentException("it is for another group");
    }
    return new StepRequest(step, args, groups);
  }

  IndexEntry entry() {
    int at = args.offset(QueryStep.INDEX);
    return IndexEntry.read(new ByteReader(args.array(), at, at + args.length(QueryStep.INDEX)));
  }
}
