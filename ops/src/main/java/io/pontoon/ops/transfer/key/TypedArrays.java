package io.pontoon.ops.transfer.key;

import io.pontoon.node.store.json.text.FloatType;
import io.pontoon.node.store.json.text.JsonBudget;
import io.pontoon.node.store.json.text.JsonException;
import io.pontoon.node.store.json.text.JsonParser;
import io.pontoon.node.store.json.text.Slice;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Rounds the numbers of a replicated JSON.SET with the option FPHA to those that the source stores.
 * Pontoon's own rounding keeps fewer digits, which the comparison would report as a difference.
 */
@NullMarked
public final class TypedArrays {
  private static final int VALUE = 3;

  private TypedArrays() {}

  /**
   * Removes the option FPHA from a JSON.SET, and rounds the numbers of its value accordingly. Other
   * commands, and invalid ones, stay unchanged.
   */
  public static void applyOption(List<byte[]> words) {
    for (int i = words.size() - 2; i > VALUE; i--) {
      if (Words.keyword(words.get(i)).equals("FPHA")) {
        try {
          words.set(VALUE, round(words.get(VALUE), Words.keyword(words.get(i + 1))));
          words.subList(i, i + 2).clear();
        } catch (JsonException | IllegalArgumentException invalid) {
          return; // Pontoon's error will be reported.
        }
        return;
      }
    }
  }

  private static byte[] round(byte[] json, String type) {
    JsonBudget budget = JsonBudget.unlimited();
    Slice text = JsonParser.parse(Slice.of(json), DumpInput.STRING_MAX, 0, budget).text();
    return FloatType.valueOf(type).roundArraysExactly(text, DumpInput.STRING_MAX, budget).copy();
  }
}
