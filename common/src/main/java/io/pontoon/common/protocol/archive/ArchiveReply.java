package io.pontoon.common.protocol.archive;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One lane's answer to an {@link ArchiveRequest}. A HOLD or RELEASE request may get several
 * answers.
 *
 * @param nextGroup the next unused group ID in the node's cluster map. That map has every group to
 *     which the lane's leaders have moved a slot
 * @param entries {@link EntryFragment}s, after a read
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record ArchiveReply(
    long id,
    ArchiveRequest.Kind kind,
    Status status,
    List<Leader> leaders,
    int nextGroup,
    ReplaySettings settings,
    byte[] entries) {
  /** The ordinals are sent on the wire, so the order must not change. */
  public enum Status {
    DONE,
    /** The cut is invalid, or the replica has not applied the requested entries yet. */
    FAILED,
    /** The replica no longer has the requested entries. */
    GONE
  }

  /** A group that the lane leads in this term, and an index of its log. */
  public record Leader(int group, long term, long index) {}

  public ArchiveReply {
    leaders = List.copyOf(leaders);
  }

  public static ArchiveReply ofRead(long id, Status status, byte[] entries) {
    return new ArchiveReply(
        id, ArchiveRequest.Kind.READ, status, List.of(), 0, ReplaySettings.NONE, entries);
  }
}
