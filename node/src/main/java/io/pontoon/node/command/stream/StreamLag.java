package io.pontoon.node.command.stream;

import io.pontoon.node.store.Streams;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;

/**
 * How many of a stream's entries a group has read, and how many it has not: known as long as no
 * entry behind the group's last one was deleted. As of when it was made.
 */
final class StreamLag {
  /** In place of a lag, which may be negative after XSETID. */
  static final long UNKNOWN = Long.MIN_VALUE;

  private final long length;
  private final long added;
  private final StreamId first;
  private final StreamId last;
  private final StreamId deleted;

  StreamLag(Streams stream) {
    this.length = stream.length();
    this.added = stream.added();
    this.first = stream.firstId();
    this.last = stream.lastId();
    this.deleted = stream.deletedId();
  }

  /** Whether entries behind this id may have been deleted. */
  private boolean hasGapBehind(StreamId id) {
    return length > 0 && !deleted.isZero() && !first.isAfter(deleted) && !id.isAfter(deleted);
  }

  /** How many entries were ever added up to this id, or {@link StreamGroup#UNKNOWN}. */
  private long addedUpTo(StreamId id) {
    if (added == 0) {
      return 0;
    }
    int toLast = id.compareTo(last);
    if (toLast == 0 || length == 0 && toLast < 0) {
      return added;
    }
    if (toLast > 0) {
      return StreamGroup.UNKNOWN;
    }
    int toFirst = id.compareTo(first);
    if (toFirst <= 0 && (deleted.isZero() || first.isAfter(deleted))) {
      return added - length + (toFirst == 0 ? 1 : 0);
    }
    return StreamGroup.UNKNOWN;
  }

  /** Whether what the group has counted goes on from where it is. */
  private boolean counts(StreamGroup group) {
    return group.entriesRead != StreamGroup.UNKNOWN
        && !first.isAfter(group.lastId)
        && !hasGapBehind(group.lastId);
  }

  /** A group has got the entry with this id. */
  void read(StreamGroup group, StreamId id) {
    group.entriesRead = counts(group) ? group.entriesRead + 1 : addedUpTo(id);
    group.lastId = id;
  }

  /** How many entries the group has not got, or {@link #UNKNOWN}. */
  long of(StreamGroup group) {
    if (added == 0 || length == 0) {
      return 0;
    }
    if (counts(group)) {
      return added - group.entriesRead;
    }
    long read = addedUpTo(group.lastId);
    return read == StreamGroup.UNKNOWN ? UNKNOWN : added - read;
  }
}
