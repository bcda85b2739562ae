package io.pontoon.node.search.document;

import io.pontoon.common.search.Field;
import io.pontoon.common.search.SearchException;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.check.OwnershipCheck;
import io.pontoon.node.store.check.StoredValue;
import io.pontoon.node.store.encoding.DamagedValueException;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.json.DocumentCheck;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Turns the failure to read a damaged value into an indexing failure or a query's error. */
@NullMarked
record GuardedDocument(StoredDocument document, Keyspace keyspace, long entry)
    implements StoredDocument {
  @Override
  public @Nullable List<Object> values(Field field) {
    try {
      return document.values(field);
    } catch (RuntimeException thrown) {
      throw explained(thrown);
    }
  }

  @Override
  public @Nullable Object first(String path) {
    try {
      return document.first(path);
    } catch (RuntimeException thrown) {
      throw explained(thrown);
    }
  }

  @Override
  public void load(
      String name, String path, boolean allMatches, BiConsumer<String, @Nullable String> to) {
    try {
      document.load(name, path, allMatches, to);
    } catch (RuntimeException thrown) {
      throw explained(thrown);
    }
  }

  @Override
  public void loadAll(boolean allMatches, BiConsumer<String, String> to) {
    try {
      document.loadAll(allMatches, to);
    } catch (RuntimeException thrown) {
      throw explained(thrown);
    }
  }

  @Override
  public long lastsUntil() {
    try {
      return document.lastsUntil();
    } catch (DamagedValueException damaged) {
      return Long.MAX_VALUE; // the sweep still removes the key and its document
    }
  }

  private RuntimeException explained(RuntimeException thrown) {
    if (thrown instanceof DamagedValueException) {
      return error(thrown);
    }
    if (!(thrown instanceof SearchException) && keyspace.type(entry) == ValueType.JSON) {
      try {
        DocumentCheck.run(new StoredValue(keyspace, entry));
      } catch (RuntimeException malformed) {
        return error(malformed);
      }
    }
    return thrown;
  }

  private SearchException error(RuntimeException cause) {
    Finding finding = OwnershipCheck.finding(keyspace, entry, DamagedValueException.problem(cause));
    String key = SearchException.excerpt(finding.quotedKey());
    return new SearchException(Finding.error("The key " + key, finding.problem()));
  }
}
