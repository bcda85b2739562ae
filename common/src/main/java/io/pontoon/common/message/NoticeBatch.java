package io.pontoon.common.message;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive notices of one mailbox, as a group's leader sends them to the router loop.
 *
 * @param position of the first, counted from 0; or {@link #UNNUMBERED}
 * @param notices each as {@link Notice#encode} writes it
 */
public record NoticeBatch(long mailbox, long position, List<byte[]> notices) {
  /** In place of a position: events of reads, which are in no log, and are sent at most once. */
  public static final long UNNUMBERED = -1;

  /** Appends it as bytes. */
  public void write(ByteWriter to) {
    to.putLong(mailbox);
    to.putLong(position);
    notices.forEach(notice -> to.putSized(notice, 0, notice.length));
  }

  /**
   * Reads all that is left.
   *
   * @throws IllegalArgumentException when it is cut off
   */
  public static NoticeBatch read(ByteReader from) {
    NoticeBatch batch = new NoticeBatch(from.nextLong(), from.nextLong(), new ArrayList<>());
    while (from.hasMore()) {
      batch.notices.add(from.nextSized());
    }
    return batch;
  }
}
