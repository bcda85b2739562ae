package io.pontoon.common.search.query;

import io.pontoon.common.search.Words;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The HIGHLIGHT and SUMMARIZE options. An empty list of fields means all text fields. */
@NullMarked
public final class Excerpts {
  private Excerpts() {}

  /** Tags around each matching word. */
  public record Highlight(List<String> fields, String open, String close) {
    static Highlight parse(Words words) {
      List<String> fields = words.accept("FIELDS") ? words.counted("HIGHLIGHT") : List.of();
      return words.accept("TAGS")
          ? new Highlight(fields, words.next("HIGHLIGHT"), words.next("HIGHLIGHT"))
          : new Highlight(fields, "<b>", "</b>");
    }

    public boolean covers(String field) {
      return fields.isEmpty() || fields.contains(field);
    }
  }

  /**
   * The best passages of a text in place of the whole.
   *
   * @param length about the number of words around the matches of a passage
   */
  public record Summary(List<String> fields, int fragments, int length, String separator) {
    static Summary parse(Words words) {
      List<String> fields = words.accept("FIELDS") ? words.counted("SUMMARIZE") : List.of();
      int fragments = 3;
      int length = 20;
      String separator = "... ";
      while (true) {
        if (words.accept("FRAGS")) {
          fragments = words.nextInt("SUMMARIZE", 0, Integer.MAX_VALUE);
        } else if (words.accept("LEN")) {
          length = words.nextInt("SUMMARIZE", 0, Integer.MAX_VALUE);
        } else if (words.accept("SEPARATOR")) {
          separator = words.next("SUMMARIZE");
        } else {
          return new Summary(fields, fragments, length, separator);
        }
      }
    }

    public boolean covers(String field) {
      return fields.isEmpty() || fields.contains(field);
    }
  }
}
