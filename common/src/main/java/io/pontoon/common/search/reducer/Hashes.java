package io.pontoon.common.search.reducer;

import io.pontoon.common.search.row.Value;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** 64-bit hashes that are the same in every process. */
@NullMarked
final class Hashes {
  private Hashes() {}

  static long of(Value value) {
    return switch (value.plain()) {
      case Value.Text(String text) -> of(text);
      case Value.Numeric(double number) -> mix(Double.doubleToLongBits(number + 0.0));
      case Value.Array(List<Value> items) -> {
        long hash = items.size();
        for (Value item : items) {
          hash = mix(hash + of(item));
        }
        yield hash;
      }
      default -> 0;
    };
  }

  /** FNV-1a, mixed so that similar strings spread evenly. */
  static long of(String text) {
    long hash = 0xcbf29ce484222325L;
    for (int i = 0; i < text.length(); i++) {
      hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
    }
    return mix(hash);
  }

  /** One step of SplitMix64. */
  private static long mix(long seed) {
    long x = seed + 0x9e3779b97f4a7c15L;
    x = (x ^ (x >>> 30)) * 0xbf58476d1ce4e5b9L;
    x = (x ^ (x >>> 27)) * 0x94d049bb133111ebL;
    return x ^ (x >>> 31);
  }
}
