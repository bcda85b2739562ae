package io.pontoon.node.replica.search;

import io.pontoon.common.search.catalog.QueryGroups;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * The context of one query step.
 *
 * @param nanos the monotonic time
 * @param strong whether the replicas answer as leaders, at level STRONG
 * @param groups for a first step, the replicas that have confirmed their reads
 */
@NullMarked
public record StepContext(Slice slice, long nanos, boolean strong, List<Proved> groups) {
  /**
   * A replica whose read is confirmed, so that it may answer the query.
   *
   * @param place its position in the {@link QueryGroups}
   * @param millis the time by which its clock judges expiry
   * @param reserved whether pipelines have reserved writes that a strong read must follow
   */
  public record Proved(
      int place,
      GroupIndexes indexes,
      long millis,
      boolean reserved,
      LongSupplier appliedIndex,
      KeyReads reads) {}

  /** Brackets the reading of a replica's keys, which then counts as their use for eviction. */
  public interface KeyReads {
    void begin();

    void end();
  }
}
