package io.pontoon.node.command.suggestion;

import io.pontoon.common.rdb.ModuleInput;
import io.pontoon.common.rdb.ModuleOutput;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.Suggestion;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.command.type.ModuleDataType;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.check.StoredValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The data type of suggestion dictionaries. */
@NullMarked
public final class SuggestionsType implements ModuleDataType {
  /** The cost of storing an entry, relative to visiting an element. */
  private static final int VISITS_OF_ENTRY = 16;

  @Override
  public ModuleType module() {
    return ModuleType.SUGGESTIONS;
  }

  @Override
  public void bind(Binder binder) {
    SuggestionCommands.bind(binder);
  }

  /** Entries are dumped in the order of their addition, so that ties keep their order. */
  @Override
  public boolean dump(long entry, DumpOutput to) {
    Suggestions dictionary = new Suggestions(to.keyspace(), entry);
    int size = Math.toIntExact(dictionary.size());
    if (!to.limit().test(size)) {
      return false;
    }
    long[] order = new long[size];
    int[] rank = {0};
    dictionary.visit(0, size, each -> order[rank[0]] = ((long) each.position() << 32) | rank[0]++);
    Arrays.sort(order);
    ModuleOutput out = new ModuleOutput(to.writer(), module(), Suggestion.ENCODING);
    out.writeUnsigned(size);
    for (long place : order) {
      Suggestions.Entry next = dictionary.at(place & Integer.MAX_VALUE);
      Suggestion dumped =
          new Suggestion(next.text(), next.score(), dictionary.payload(next.text()));
      if (!to.fits(dumped.dumpedBytes())) {
        return false;
      }
      dumped.write(out);
    }
    out.end();
    return true;
  }

  @Override
  public Runnable restore(Execution x, ModuleInput in) {
    long count = in.readUnsigned();
    if (count < 1) {
      throw new RdbException("a suggestion dictionary is empty");
    }
    if (count > x.limits.elementsMax()) {
      throw new TooLargeException(
          "ERR the payload has too many suggestions; add them with FT.SUGADD");
    }
    List<Suggestion> all = new ArrayList<>();
    while (all.size() < count) {
      Suggestion next = Suggestion.read(in, in.encoding());
      if (!Suggestions.isStorable(next.text()) || next.text().indexOf(0) >= 0) {
        throw new RdbException("a suggestion is damaged");
      }
      if (next.payload().length() > SuggestionCommands.PAYLOAD_MAX) {
        throw new TooLargeException(SuggestionCommands.PAYLOAD_TOO_LARGE);
      }
      all.add(next);
    }
    x.announceElements(count * VISITS_OF_ENTRY);
    return () -> {
      Suggestions dictionary = new Suggestions(x.keyspace, Keyspace.ABSENT);
      all.forEach(each -> dictionary.put(x, each, false));
    };
  }

  @Override
  public void check(StoredValue value) {
    Suggestions.check(value);
  }
}
