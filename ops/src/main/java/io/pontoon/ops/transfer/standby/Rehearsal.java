package io.pontoon.ops.transfer.standby;

import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.mirror.Origin;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.Pipeline;
import io.pontoon.ops.transfer.key.TransferException;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.ValuePieces;
import io.pontoon.ops.transfer.key.Words;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Measures the commands that would load a mirror's dump, and checks that a cluster can take them.
 * The limits on one command depend on the memory and heap of its nodes and routers, so the cluster
 * gets reads of the largest size.
 */
@NullMarked
public final class Rehearsal implements ValuePieces.Sink {
  private static final String PROBE = "pontoon:import";

  /** No cluster has a lower limit. */
  private static final int ALWAYS_TAKEN = 1 << 20;

  private final NodeShares shares;
  private final Path tempDirectory;
  private Origin origin = Origin.UNKNOWN;
  private @Nullable ValuePieces value;
  private long valueBytes;
  private long longestString;
  private long longestArgument;
  private long longestCommand;

  public Rehearsal(NodeShares shares, Path tempDirectory) {
    this.shares = shares;
    this.tempDirectory = tempDirectory;
  }

  public Origin origin() {
    return origin;
  }

  public void about(String name, String text) {
    origin = name.equals(Origin.FIELD) ? Origin.parse(text) : origin;
  }

  public ValueVisitor begin(Key key) {
    valueBytes = 0;
    value = new ValuePieces(key.name(), this, tempDirectory);
    return value;
  }

  public void end(Key key) {
    Objects.requireNonNull(value).end();
    shares.add(key.name(), valueBytes);
  }

  @Override
  public void whole(byte[] payload) {
    longestString = Math.max(longestString, payload.length);
    moreUnawaited(List.of(payload));
  }

  @Override
  public void first(byte[] payload) {
    whole(payload);
  }

  @Override
  public void more(List<byte[]> command, boolean isIdempotent) {
    if (Words.keyword(command.getFirst()).equals("SETRANGE")) {
      long offset = Long.parseLong(new String(command.get(2), StandardCharsets.US_ASCII));
      longestString = Math.max(longestString, offset + command.get(3).length);
    }
    moreUnawaited(command);
  }

  @Override
  public void moreUnawaited(List<byte[]> command) {
    long bytes = 0;
    for (byte[] word : command) {
      bytes += word.length;
      longestArgument = Math.max(longestArgument, word.length);
    }
    longestCommand = Math.max(longestCommand, bytes);
    valueBytes += bytes;
  }

  /** Throws if the cluster would refuse one of the commands, for its size or for lack of room. */
  public void requireFit(Pipeline to, long maxmemory) {
    shares.requireFit(origin.dataBytes(), maxmemory);
    if (longestCommand <= ALWAYS_TAKEN) {
      return;
    }
    List<String> limit = to.insist(Words.of("CONFIG", "GET", "proto-max-bulk-len"), true).lines();
    if (limit.size() == 2 && longestArgument > Long.parseLong(limit.getLast())) {
      throw refusal(longestArgument, "raise proto-max-bulk-len");
    }
    long lastBit = Math.max(0, 8 * longestString - 1);
    if (isRefusal(to.insist(Words.of("GETBIT", PROBE, lastBit), true))) {
      throw refusal(longestString, "raise memory.max to twice that");
    }
    byte[] rest = new byte[(int) Math.min(longestArgument, longestCommand - longestArgument)];
    Reply reply =
        to.insist(Words.of("SMISMEMBER", PROBE, new byte[(int) longestArgument], rest), true);
    if (isRefusal(reply)) {
      throw refusal(longestCommand, "it answers: " + reply.utf8());
    }
  }

  private static boolean isRefusal(Reply reply) {
    return reply.isError() && !reply.utf8().startsWith("WRONGTYPE");
  }

  private static TransferException refusal(long bytes, String remedy) {
    return new TransferException(
        "Pontoon keeps its keys, because it cannot take a value of %s bytes in the dump; %s"
            .formatted(TransferReport.shown(bytes), remedy));
  }
}
