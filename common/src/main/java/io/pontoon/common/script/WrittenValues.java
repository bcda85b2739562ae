package io.pontoon.common.script;

import io.pontoon.common.lua.syntax.Expression;
import io.pontoon.common.lua.syntax.Expression.Binary;
import io.pontoon.common.lua.syntax.Expression.Call;
import io.pontoon.common.lua.syntax.Expression.Concat;
import io.pontoon.common.lua.syntax.Expression.Constant;
import io.pontoon.common.lua.syntax.Expression.Global;
import io.pontoon.common.lua.syntax.Expression.Index;
import io.pontoon.common.lua.syntax.Expression.Local;
import io.pontoon.common.lua.syntax.Expression.Logical;
import io.pontoon.common.lua.syntax.Expression.Parenthesized;
import io.pontoon.common.lua.syntax.Expression.Unary;
import io.pontoon.common.lua.syntax.Variable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether a plain script writes only numbers, constants and its own arguments. Any other
 * value, such as a reply or the result of {@code string.rep}, may be large.
 */
@NullMarked
final class WrittenValues {
  /** Bounds the recursion, and ends it for a variable that is appended to itself. */
  private static final int VISITS_MAX = 64;

  /** The functions whose results are about as large as their arguments. */
  private static final Set<String> PASSING = Set.of("tostring", "unpack");

  private final List<Expression> written = new ArrayList<>();
  private final Map<Variable, List<Expression>> assigned = new LinkedHashMap<>();
  private int visits;

  void write(List<Expression> words) {
    written.addAll(words);
  }

  /** Records that the variable at this place of an assignment gets one of these values. */
  void assign(Variable variable, int place, List<Expression> values) {
    if (!values.isEmpty()) {
      assigned
          .computeIfAbsent(variable, _ -> new ArrayList<>())
          .add(values.get(Math.min(place, values.size() - 1)));
    }
  }

  boolean areSmall() {
    for (Expression word : written) {
      visits = 0;
      if (!isSmall(word)) {
        return false;
      }
    }
    return true;
  }

  private boolean areSmall(List<Expression> values) {
    return values.stream().allMatch(this::isSmall);
  }

  private boolean isSmall(Expression value) {
    if (++visits > VISITS_MAX) {
      return false;
    }
    return switch (value) {
      case Constant _, Unary _, Binary _ -> true;
      case Global global -> global.name().equals("ARGV") || global.name().equals("KEYS");
      case Local local -> areSmall(assigned.getOrDefault(local.variable(), List.of()));
      case Index index -> isSmall(index.table());
      case Parenthesized outer -> isSmall(outer.inner());
      case Logical logical -> areSmall(logical.operands());
      case Concat concat -> areSmall(concat.operands());
      case Call call -> hasSmallResult(call);
      default -> false;
    };
  }

  private boolean hasSmallResult(Call call) {
    return switch (call.function()) {
      case Global global ->
          global.name().equals("tonumber")
              || (PASSING.contains(global.name()) && areSmall(call.arguments()));
      case Index index when index.table() instanceof Global library ->
          library.name().equals("math") || (library.name().equals("redis") && isTime(call));
      default -> false;
    };
  }

  private static boolean isTime(Call call) {
    return call.arguments().size() == 1
        && call.arguments().getFirst() instanceof Constant(String name)
        && name.equalsIgnoreCase("time");
  }
}
