package io.pontoon.common.protocol.archive;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One lane's answer to an {@link ArchiveRequest}. A hold and a release may each get several.
 *
 * @param nextGroup of the node's map, which knows every group that the leaders have given a slot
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
    /** The cut is void, or the replica has not applied the entries yet. */
    FAILED,
    /** The replica does not have the entries any more. */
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
