package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.protocol.ReadTerms;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Several groups on one lane that a query searches in a single pass. The router sends its requests
 * to the first group, and the lane checks that each of the others may serve a read.
 *
 * @param terms the conditions of those reads, encoded as by {@link ReadTerms#word}
 */
@NullMarked
public record QueryGroups(long terms, List<Member> members) {
  /**
   * One of the groups.
   *
   * @param slots the slots to search, as a bit set; empty means all of the group's slots, which is
   *     allowed only while none of them is moving
   * @param hasCatalog whether the catalog's key is in one of the slots
   * @param atLeast the log index that the replica must have applied
   */
  @SuppressWarnings("ArrayRecordComponent") // These records are never compared.
  public record Member(int group, byte[] slots, int slotCount, boolean hasCatalog, long atLeast) {
    public boolean isWhole() {
      return slots.length == 0;
    }
  }

  public byte[] encode() {
    ByteWriter to = new ByteWriter(256);
    to.putVarint(terms);
    for (Member member : members) {
      to.putVarint(member.group);
      to.putSized(member.slots, 0, member.slots.length);
      to.putVarint(member.slotCount);
      to.putByte(member.hasCatalog ? 1 : 0);
      to.putVarint(member.atLeast);
    }
    return to.toBytes();
  }

  /** Throws {@link IllegalArgumentException} if the bytes are damaged. */
  public static QueryGroups decode(byte[] bytes) {
    ByteReader from = new ByteReader(bytes, 0, bytes.length);
    long terms = from.nextVarint();
    List<Member> members = new ArrayList<>();
    do {
      members.add(
          new Member(
              (int) from.nextVarint(),
              from.nextSized(),
              (int) from.nextVarint(),
              from.nextByte() != 0,
              from.nextVarint()));
    } while (from.hasMore());
    return new QueryGroups(terms, members);
  }
}
