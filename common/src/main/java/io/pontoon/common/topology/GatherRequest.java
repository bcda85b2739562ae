package io.pontoon.common.topology;

import io.pontoon.common.protocol.AdminRequest;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * A router's request to keep slots in one group for a while, so that the group can run a script.
 * The slots travel as a bitmap, so one {@link AdminRequest} holds any number of them.
 *
 * @param group the group that the router prefers
 */
@NullMarked
public record GatherRequest(int group, BitSet slots) {
  private static final List<String> NAME = List.of("LOCALITY", "GATHER");

  public GatherRequest {
    if (slots.isEmpty() || slots.length() > SlotOwners.SLOTS) {
      throw new IllegalArgumentException("not a set of slots");
    }
  }

  public static boolean is(List<String> words) {
    return words.size() > NAME.size() && words.subList(0, NAME.size()).equals(NAME);
  }

  /**
   * Decodes words for which {@link #is} holds.
   *
   * @throws IllegalArgumentException if they are malformed
   */
  public static GatherRequest of(List<String> words) {
    String bitmap = String.join("", words.subList(NAME.size() + 1, words.size()));
    return new GatherRequest(
        Integer.parseInt(words.get(NAME.size())), BitSet.valueOf(HexFormat.of().parseHex(bitmap)));
  }

  public List<String> words() {
    List<String> words = new ArrayList<>(NAME);
    words.add(Integer.toString(group));
    String bitmap = HexFormat.of().formatHex(slots.toByteArray());
    for (int at = 0; at < bitmap.length(); at += AdminRequest.WORD_BYTES_MAX) {
      words.add(bitmap.substring(at, Math.min(bitmap.length(), at + AdminRequest.WORD_BYTES_MAX)));
    }
    return words;
  }
}
