package io.pontoon.common.search.catalog;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.protocol.ReadTerms;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The groups of one lane that a query searches as one. The first gets the steps, and the lane
 * proves a read at each of the others.
 *
 * @param terms the {@link ReadTerms#word} of these reads
 */
@NullMarked
public record QueryGroups(long terms, List<Member> members) {
  /**
   * One of the groups.
   *
   * @param slots a bit set; no bytes for all slots of a group that takes part in no move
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
