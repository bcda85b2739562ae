package io.pontoon.node.search.match;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.text.WordForms;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/** Writes the reply to EXPLAINSCORE: each matching clause's share, nested as in the query. */
@NullMarked
final class ScoreExplanation {
  private ScoreExplanation() {}

  /** Explains the document that {@code root} has just evaluated. */
  static String of(String scorer, double total, double documentScore, Matcher root) {
    RespWriter out = new RespWriter(256);
    out.array(2);
    out.bulk(
        String.format(
            Locale.ROOT,
            "Final %s : %.2f from words %.2f and document score %.2f",
            scorer,
            total,
            root.score,
            documentScore));
    out.array(1);
    write(root, out);
    return ByteStrings.of(out.toBytes());
  }

  private static void write(Matcher matcher, RespWriter out) {
    List<Matcher> children = matcher.matchedChildren();
    String share =
        String.format(Locale.ROOT, "(%.2f with Weight %.2f)", matcher.score, matcher.weight);
    matcher.evaluation.budget.spend(200);
    if (matcher instanceof TermMatcher term) {
      String text =
          term.text().replace(WordForms.STEM_MARK, '+').replace(WordForms.SOUND_MARK, '<');
      out.bulk(text + ": " + share);
    } else if (children.isEmpty()) {
      out.bulk(share);
    } else {
      out.array(2);
      out.bulk(share);
      out.array(children.size());
      children.forEach(child -> write(child, out));
    }
  }
}
