package io.pontoon.ops.archive.run;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.ops.archive.Base;
import io.pontoon.ops.archive.BaseName;
import io.pontoon.ops.archive.Manifest;
import io.pontoon.ops.archive.Timeline;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.client.ServerException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Copies the snapshots of one {@code BACKUP BEGIN} to the store, a piece in each step. */
@NullMarked
final class BaseUpload {

  /**
   * The interval between keep-alive requests for the snapshots. A node drops a snapshot that nobody
   * has asked for in two minutes.
   */
  private static final long STILL_WANTED_MILLIS = 20_000;

  private final RunState state;
  private final ClusterPort cluster;
  private final RunState.Head anchor;
  private final String backup;
  private final String clusterName;
  private final BaseName name;
  private final ArrayDeque<BackupPart> left = new ArrayDeque<>();
  private final List<Manifest.Part> done = new ArrayList<>();
  private final List<byte[]> hashes = new ArrayList<>();
  private final ByteWriter piece = new ByteWriter(1 << 10);

  /** The size and fingerprint of the current snapshot; null until it is written. */
  private @Nullable List<Reply> facts;

  private long offset;
  private long wantedAt;

  /**
   * {@code previous} is the last base that this run began, whose objects must not be overwritten.
   */
  BaseUpload(
      RunState state, ClusterPort cluster, RunState.Head anchor, @Nullable BaseName previous) {
    this.state = state;
    this.cluster = cluster;
    this.anchor = anchor;
    List<Reply> begun = cluster.ask("BACKUP", "BEGIN").parts();
    this.backup = begun.get(0).utf8();
    this.clusterName = begun.get(1).utf8();
    begun
        .get(3)
        .parts()
        .forEach(part -> left.add(MessageCodec.decode(BackupPart.class, part.bytes())));
    long asked = state.millis();
    long time = Math.max(state.clock.checked(state.report(cluster), asked), anchor.name().time());
    if (previous != null && previous.sequence() == anchor.name().sequence()) {
      time = Math.max(time, previous.time() + 1); // The clock may have been set back.
    }
    this.name = new BaseName(anchor.name().sequence(), time, state.run);
    this.wantedAt = state.millis();
  }

  BaseName name() {
    return name;
  }

  int range() {
    return anchor.name().range();
  }

  /**
   * Whether each group's snapshot is at or after the group's position in the anchor, the log object
   * after which the replay begins. Only then does the log after the anchor have all entries that
   * the snapshots lack.
   */
  boolean followsAnchor() {
    Map<Integer, Long> indexes =
        left.stream().collect(Collectors.toMap(BackupPart::group, BackupPart::index));
    return anchor.header().positions().stream()
        .allMatch(at -> indexes.getOrDefault(at.group(), -1L) >= at.index());
  }

  /**
   * Does the next step of the upload. Returns the base once its manifest is stored, and null until
   * then.
   */
  @Nullable Base step() throws IOException {
    if (state.millis() - wantedAt > STILL_WANTED_MILLIS) {
      left.forEach(part -> read(part, -1));
      wantedAt = state.millis();
    }
    if (!left.isEmpty()) {
      copyPiece(left.element());
      return null;
    }
    Manifest manifest =
        new Manifest(
            clusterName,
            anchor.name().toString(),
            anchor.hash(),
            anchor.header().loggedBytes(),
            state.map,
            state.facts.settings(),
            done);
    state.timeline.put(
        name.manifest(),
        Timeline.content(state.facts.clusterVersion(), manifest, new ByteWriter(0)));
    return new Base(name, manifest);
  }

  private void copyPiece(BackupPart part) throws IOException {
    List<Reply> known = facts != null ? facts : read(part, -1).parts();
    facts = known;
    if (known == null) {
      return;
    }
    long size = known.get(0).number();
    while (piece.length() < Timeline.PIECE_BYTES && offset < size) {
      byte[] bytes = read(part, offset).bytes();
      if (bytes == null) {
        return;
      }
      if (bytes.length == 0) {
        throw new ServerException(
            "the base fails", BackupReply.SNAPSHOT_GONE + part.group() + " ends too early");
      }
      int at = piece.extend(bytes.length);
      System.arraycopy(bytes, 0, piece.array(), at, bytes.length);
      offset += bytes.length;
    }
    byte[] content = piece.toBytes();
    state.timeline.put(name.piece(part.group(), hashes.size()), content);
    hashes.add(Timeline.hash(content));
    piece.clear();
    if (offset == size) {
      done.add(
          new Manifest.Part(
              part.group(),
              part.index(),
              part.term(),
              part.unixAhead(),
              part.keys(),
              size,
              known.get(1).number(),
              List.copyOf(hashes)));
      left.remove();
      hashes.clear();
      facts = null;
      offset = 0;
    }
  }

  /**
   * Reads from a snapshot. Returns nil, after a wait of one second in the router, while the
   * snapshot is still being written.
   */
  private Reply read(BackupPart part, long at) {
    return cluster.ask(
        "BACKUP", "READ", backup, part.group() + "@" + part.node(), Long.toString(at));
  }

  /** Lets the nodes drop the snapshots. */
  void end(boolean saved) {
    if (saved) {
      cluster.ask("BACKUP", "END", backup, "SAVED");
    } else {
      cluster.ask("BACKUP", "END", backup);
    }
  }
}
