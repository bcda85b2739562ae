package io.pontoon.common.search.aggregate;

import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.query.Query;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A parsed FT.AGGREGATE. The router and each group derive the same plan from the same arguments.
 */
@NullMarked
public final class AggregateRequest {
  /**
   * The options of WITHCURSOR.
   *
   * @param count the rows in each reply
   */
  public record CursorOptions(int count, long idleMillis) {}

  private final Query query;
  private final Plan plan;
  final RowLayout layout;
  private final @Nullable CursorOptions cursor;

  AggregateRequest(Query query, Plan plan, @Nullable CursorOptions cursor) {
    this(query, plan, cursor, RowLayout.PLAIN);
  }

  AggregateRequest(Query query, Plan plan, @Nullable CursorOptions cursor, RowLayout layout) {
    this.layout = layout;
    this.query = query;
    this.plan = plan;
    this.cursor = cursor;
  }

  /** Parses the arguments after the index's name. */
  public static AggregateRequest parse(
      List<String> words, IndexDefinition definition, int defaultDialect) {
    return new AggregateParser(words, defaultDialect).parse(definition);
  }

  public Query query() {
    return query;
  }

  public @Nullable CursorOptions cursor() {
    return cursor;
  }

  Plan plan() {
    return plan;
  }
}
