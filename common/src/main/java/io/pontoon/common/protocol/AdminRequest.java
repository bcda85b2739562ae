package io.pontoon.common.protocol;

import io.pontoon.common.acl.UserChange;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * What a user asks of the leader of the meta group: to change the cluster, or to say how far a
 * change has come. Body of {@link Frame#CHANGE}.
 *
 * @param id comes back in the {@link AdminReply}
 * @param words as the user wrote them, the fixed ones in capitals: {@code NODE DECOMMISSION 3}
 * @param users what the words {@link #CHANGE_USERS} ask for
 */
public record AdminRequest(long id, List<String> words, UserChange users) {
  /** The words of a request that changes users. */
  public static final List<String> CHANGE_USERS = List.of("ACL", "CHANGE");

  /** Room for {@code CONFIG SET} of all options at once. */
  public static final int WORDS_MAX = 512;

  public static final int WORD_BYTES_MAX = 256;

  /**
   * @throws IllegalArgumentException when there are no words, too many, or one is too long
   */
  public AdminRequest {
    words = List.copyOf(words);
    if (words.isEmpty() || words.size() > WORDS_MAX) {
      throw new IllegalArgumentException("not a change: " + words.size() + " words");
    }
    for (String word : words) {
      if (word.getBytes(StandardCharsets.UTF_8).length > WORD_BYTES_MAX) {
        throw new IllegalArgumentException("not a change: a word of " + word.length() + " letters");
      }
    }
  }

  /** A request that its words say all of. */
  public AdminRequest(long id, List<String> words) {
    this(id, words, UserChange.NONE);
  }
}
