package io.pontoon.common.search;

import org.jspecify.annotations.NullMarked;

/** A refused search command. Its reply has no {@code ERR} prefix, as in Redis's query engine. */
@NullMarked
public final class SearchException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private static final int EXCERPT_MAX = 128;

  private final String reply;
  private final String replyOfRedis7;

  public SearchException(String reply) {
    this(reply, reply);
  }

  /**
   * {@code replyOfRedis7} is the error text of release 0.5.0, for clusters that announce Redis 7.4.
   */
  public SearchException(String reply, String replyOfRedis7) {
    super(reply, null, false, false);
    this.reply = reply;
    this.replyOfRedis7 = replyOfRedis7;
  }

  public static void refuse(boolean isWrong, String error) {
    if (isWrong) {
      throw new SearchException(error);
    }
  }

  /** The error of a result that does not fit into {@code maxBytes}. */
  public static SearchException tooLarge(long maxBytes) {
    return new SearchException(
        "The result needs more than "
            + maxBytes
            + " bytes; ask for fewer rows with LIMIT, or fewer fields with RETURN");
  }

  /** The start of a client's word, so that an error that quotes it stays short. */
  public static String excerpt(String word) {
    return word.length() <= EXCERPT_MAX ? word : word.substring(0, EXCERPT_MAX) + "...";
  }

  public String reply() {
    return reply;
  }

  public String replyOfRedis7() {
    return replyOfRedis7;
  }
}
