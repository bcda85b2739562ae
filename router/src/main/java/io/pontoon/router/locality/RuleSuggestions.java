package io.pontoon.router.locality;

import io.pontoon.common.ring.PrefixRules;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Derives prefix rules from the common prefixes of sampled commands that span groups. A prefix such
 * as {@code app:user:7:} counts for itself, and for each pattern that ends with a wildcard in place
 * of a later segment: {@code app:*:} and {@code app:user:*:}. A wildcard is suggested only if it
 * has matched different segments.
 *
 * <p>Memory is bounded by evicting the least recently counted candidate. Owned by one loop, which
 * publishes a copy for the others.
 */
@NullMarked
public final class RuleSuggestions {
  static final int CANDIDATES_MAX = 1_024;
  static final int SAMPLES_MIN = 20;
  static final long HALF_LIFE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int SUGGESTIONS_MAX = 16;
  private static final String SEPARATORS = ":./|";

  /**
   * A suggested rule. {@code samples} counts the recently sampled commands whose keys it would have
   * kept together.
   */
  public record Suggestion(String pattern, long samples) {}

  /**
   * A pattern that may become a suggestion.
   *
   * @param example the first prefix that the pattern has matched
   * @param varies whether it has matched another one too
   */
  private record Candidate(String pattern, String example, boolean varies, long samples) {
    Candidate plus(Candidate other) {
      boolean differs = varies || other.varies || !example.equals(other.example);
      return new Candidate(pattern, example, differs, samples + other.samples);
    }

    Candidate halved() {
      return new Candidate(pattern, example, varies, samples / 2);
    }
  }

  private final LinkedHashMap<String, Candidate> candidates = new LinkedHashMap<>(16, 0.75f, true);
  private volatile List<Candidate> published = List.of();
  private long halvedAt;

  /** {@code now} is in monotonic nanoseconds. */
  public RuleSuggestions(long now) {
    halvedAt = now;
  }

  /** Counts one command. */
  void add(String commonPrefix) {
    int end = 0;
    for (int at = 0; at < commonPrefix.length() && isLiteral(commonPrefix.charAt(at)); at++) {
      char next = commonPrefix.charAt(at);
      if (SEPARATORS.indexOf(next) >= 0) {
        if (end > 0 && at > end) {
          count(commonPrefix.substring(0, end) + "*" + next, commonPrefix.substring(0, at + 1));
        }
        end = at + 1;
      }
    }
    if (end > 1) {
      count(commonPrefix.substring(0, end), commonPrefix.substring(0, end));
    }
  }

  private static boolean isLiteral(char character) {
    return character != '*' && PrefixRules.isAllowed(character);
  }

  private void count(String pattern, String prefix) {
    candidates.merge(pattern, new Candidate(pattern, prefix, false, 1), Candidate::plus);
    if (candidates.size() > CANDIDATES_MAX) {
      candidates.pollFirstEntry();
    }
  }

  /** Publishes the suggestions for other loops. Call it about once a second. */
  void publish(long now) {
    if (now - halvedAt >= HALF_LIFE_NANOS) {
      halvedAt = now;
      candidates.replaceAll((pattern, candidate) -> candidate.halved());
      candidates.values().removeIf(candidate -> candidate.samples == 0);
    }
    published = List.copyOf(candidates.values());
  }

  /**
   * Returns the suggestions of these loops, the most useful first. Those for keys that a rule or an
   * earlier suggestion matches are left out. May be called on any thread.
   */
  public static List<Suggestion> list(List<RuleSuggestions> loops, PrefixRules rules) {
    Map<String, Candidate> all = new TreeMap<>();
    for (RuleSuggestions loop : loops) {
      loop.published.forEach(each -> all.merge(each.pattern, each, Candidate::plus));
    }
    List<Candidate> ranked = new ArrayList<>(all.values());
    ranked.sort(Comparator.comparingLong(Candidate::samples).reversed());
    List<Suggestion> suggestions = new ArrayList<>();
    PrefixRules suggested = PrefixRules.NONE;
    for (Candidate candidate : ranked) {
      byte[] example = candidate.example.getBytes(StandardCharsets.US_ASCII);
      if (suggestions.size() < SUGGESTIONS_MAX
          && candidate.samples >= SAMPLES_MIN
          && (candidate.varies || candidate.pattern.equals(candidate.example))
          && rules.ruleOf(example) == null
          && suggested.ruleOf(example) == null) {
        suggestions.add(new Suggestion(candidate.pattern, candidate.samples));
        suggested = suggested.with(candidate.pattern);
      }
    }
    return suggestions;
  }
}
