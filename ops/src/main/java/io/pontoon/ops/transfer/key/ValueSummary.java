package io.pontoon.ops.transfer.key;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueReader;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import java.util.Arrays;

/**
 * What a value holds, in a few numbers: two that are alike have the same ones, in whatever form and
 * order they were dumped.
 */
public final class ValueSummary implements ValueVisitor {
  private static final String TOO_LONG = "too long";
  private static final String UNSUPPORTED = "unsupported";

  /** The cluster has a clock of its own. */
  private static final long FIELD_TOLERANCE_MILLIS = 1_000;

  private static final byte[] HYLL = {'H', 'Y', 'L', 'L'};
  private static final long PRIME = 0x100000001b3L;

  private String type = "none";
  private long elements;
  private long hash;

  /** The deadlines of a hash's fields: how many there are, and their sum. */
  private long expiring;

  private long deadlines;
  private final long cutoff;

  /** Fields that expire before {@code cutoff} (ms since 1970) are left out. */
  public ValueSummary(long cutoff) {
    this.cutoff = cutoff;
  }

  /** Of what DUMP answers. */
  public static ValueSummary of(Reply dumped, long cutoff) {
    ValueSummary summary = new ValueSummary(cutoff);
    if (dumped.isError()) {
      summary.type = TOO_LONG;
    } else if (!dumped.isNil() && read(dumped, summary) != null) {
      summary.type = UNSUPPORTED;
    }
    return summary;
  }

  /** Reads what DUMP answers. Returns null, or what it holds if Pontoon has no such type. */
  public static String read(Reply dumped, ValueVisitor to) {
    byte[] payload = dumped.bytes();
    if (!ValueWriter.isSound(payload, 0, payload.length)) {
      throw new RdbException("DUMP returns a damaged value, or one of an unknown version");
    }
    return ValueReader.readPayload(payload, to);
  }

  /** Whether it could not be dumped. */
  public boolean isTooLong() {
    return type.equals(TOO_LONG);
  }

  public boolean isUnsupported() {
    return type.equals(UNSUPPORTED);
  }

  public boolean isAbsent() {
    return type.equals("none");
  }

  public boolean isAlike(ValueSummary other) {
    return type.equals(other.type)
        && elements == other.elements
        && hash == other.hash
        && Math.abs(deadlines - other.deadlines) <= FIELD_TOLERANCE_MILLIS * expiring;
  }

  static long hash(long from, byte[] bytes) {
    long hash = from;
    for (byte b : bytes) {
      hash = (hash ^ b) * PRIME;
    }
    return mix(hash ^ bytes.length);
  }

  private static long mix(long from) {
    long mixed = (from ^ from >>> 32) * 0xd6e8feb86659fd93L;
    return mixed ^ mixed >>> 32;
  }

  private void add(byte[] what) {
    add("stream", hash(4, what));
  }

  /** Elements in any order come to the same sum. */
  private void add(String its, long more) {
    type = its;
    elements++;
    hash += more;
  }

  @Override
  public void string(byte[] value) {
    // Reading a HyperLogLog changes the count that its header caches.
    boolean isHyperLogLog = value.length >= 16 && Arrays.equals(value, 0, 4, HYLL, 0, 4);
    byte[] counted = isHyperLogLog ? value.clone() : value;
    if (isHyperLogLog) {
      Arrays.fill(counted, 8, 16, (byte) 0);
    }
    add("string", hash(1, counted));
  }

  @Override
  public void element(byte[] element) {
    long before = hash;
    hash = 0;
    add("list", hash(mix(before + 1), element));
  }

  @Override
  public void member(byte[] member) {
    add("set", hash(2, member));
  }

  @Override
  public void field(byte[] name, byte[] value) {
    add("hash", hash(hash(3, name), value));
  }

  @Override
  public void field(byte[] name, byte[] value, long expireAt) {
    if (expireAt >= cutoff) {
      expiring++;
      deadlines += Math.min(expireAt, ValuePieces.FIELD_DEADLINE_MAX);
      add("hash", hash(hash(5, name), value));
    }
  }

  @Override
  public void scored(byte[] member, double score) {
    add("zset", hash(mix(Double.doubleToLongBits(score + 0.0)), member));
  }

  @Override
  public StreamVisitor stream() {
    type = "stream";
    return new StreamSummary(this::add);
  }
}
