package io.pontoon.router.locality;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.PrefixRules;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuleSuggestionsTest {
  private static final PrefixRules RULES = PrefixRules.of("bull:*:");

  private final RuleSuggestions suggestions = new RuleSuggestions(0);

  /**
   * Observes {@code commands} commands, each with its number in place of each {@code #} in the
   * keys.
   */
  private void use(int commands, String... keys) {
    for (int i = 0; i < commands; i++) {
      CommonPrefix prefix = new CommonPrefix(RULES);
      for (String key : keys) {
        String name = key.replace("#", Integer.toString(i));
        prefix.add(Database.named(i % 2, name.getBytes(StandardCharsets.ISO_8859_1)));
      }
      suggestions.add(prefix.text());
    }
  }

  private List<String> patterns(PrefixRules rules, long now) {
    suggestions.publish(now);
    return RuleSuggestions.list(List.of(suggestions), rules).stream()
        .map(RuleSuggestions.Suggestion::pattern)
        .toList();
  }

  @Test
  void aSegmentBecomesAWildcardOnceItVaries() {
    use(50, "bq:mail:jobs", "bq:mail:job-#");
    assertEquals(List.of("bq:mail:"), patterns(RULES, 0));
    use(30, "bq:video:jobs", "bq:video:#");
    assertEquals(List.of("bq:*:"), patterns(RULES, 0));
    assertEquals(List.of(), patterns(RULES.with("bq:*:"), 0));
  }

  @Test
  void manyDistinctPrefixesDoNotCrowdOutTheirPattern() {
    use(30, "shop/#/cart/items", "shop/#/cart/total");
    use(100, "app:user:#:name", "app:user:#:mail");
    assertEquals(List.of("app:user:*:", "shop/*/"), patterns(RULES, 0));
    use(3 * RuleSuggestions.CANDIDATES_MAX, "app:user:#:name", "app:user:#:mail");
    assertEquals(List.of("app:user:*:"), patterns(RULES, 0));
  }

  @Test
  void nothingIsSuggestedForUnrelatedRareOrPlacedKeys() {
    use(100, "a:#", "b:#");
    use(100, "plain#a", "plain#b");
    use(100, "a b:#a", "a b:#b");
    use(100, "bull:mail:#", "bull:video:#");
    use(RuleSuggestions.SAMPLES_MIN - 1, "rare:#a", "rare:#b");
    assertEquals(List.of(), patterns(RULES, 0));
  }

  @Test
  void suggestionsFadeWhenTheirCommandsStop() {
    use(2 * RuleSuggestions.SAMPLES_MIN, "q:#a", "q:other");
    assertEquals(List.of("q:"), patterns(RULES, RuleSuggestions.HALF_LIFE_NANOS));
    assertEquals(List.of(), patterns(RULES, 2 * RuleSuggestions.HALF_LIFE_NANOS));
  }
}
