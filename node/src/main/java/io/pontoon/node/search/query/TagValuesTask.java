package io.pontoon.node.search.query;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.Field;
import io.pontoon.common.search.result.TagValues;
import io.pontoon.node.search.index.IndexContents;
import io.pontoon.node.search.index.Terms;
import io.pontoon.node.search.match.Visibility;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.table.OrderedIds;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Lists the tags that a field has in the visible documents, for FT.TAGVALS. */
@NullMarked
public final class TagValuesTask implements QueryTask {
  private final @Nullable Terms tags;
  private final Visibility visibility;
  private final int maxBytes;
  private final ByteWriter out = new ByteWriter(256);
  private long position;

  public TagValuesTask(IndexContents contents, Field field, Scope scope) {
    tags = contents.terms(field);
    visibility = new Visibility(contents, scope);
    maxBytes = scope.maxBytes();
    position = tags == null ? OrderedIds.END : tags.seek("");
  }

  @Override
  public boolean step(Budget budget) {
    if (!visibility.prepare(budget)) {
      return false;
    }
    while (tags != null && position != OrderedIds.END && !budget.isSpent()) {
      int id = tags.ordered().id(position);
      String tag = tags.text(id);
      if (visibility.frequency(tags, id, budget) > 0) {
        ByteStrings.write(tag, out);
      }
      if (out.length() > maxBytes) {
        throw TagValues.tooMany(maxBytes);
      }
      budget.spend(20 + tag.length() / 16);
      position = tags.ordered().next(position);
    }
    return position == OrderedIds.END;
  }

  @Override
  public byte[] result() {
    return out.toBytes();
  }

  @Override
  public long heapBytes() {
    return out.array().length;
  }
}
