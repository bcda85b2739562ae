package io.pontoon.ops.transfer;

import io.pontoon.common.env.Clock;
import io.pontoon.common.rdb.RdbInput;
import io.pontoon.common.rdb.StreamVisitor;
import io.pontoon.common.rdb.ValueReader;
import io.pontoon.common.rdb.ValueVisitor;
import io.pontoon.ops.client.Reply;

/**
 * What a value holds, in a few numbers: two that are alike have the same ones, in whatever form and
 * order they were dumped.
 */
final class ValueSummary implements ValueVisitor {
  private static final String TOO_LONG = "too long";
  private static final long PRIME = 0x100000001b3L;

  private String type = "none";
  private long elements;
  private long hash;

  /** Of what DUMP answers. */
  static ValueSummary of(Reply dumped) {
    ValueSummary summary = new ValueSummary();
    byte[] payload = dumped.bytes();
    if (dumped.isError()) {
      summary.type = TOO_LONG;
    } else if (payload != null) {
      RdbInput in = new RdbInput(payload, 0, payload.length, Integer.MAX_VALUE);
      ValueReader.read(in.readByte(), in, summary);
    }
    return summary;
  }

  /** Whether it could not be dumped. */
  boolean isTooLong() {
    return type.equals(TOO_LONG);
  }

  boolean isAlike(ValueSummary other) {
    return type.equals(other.type) && elements == other.elements && hash == other.hash;
  }

  private static long hash(long from, byte[] bytes) {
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
    add("string", hash(1, value));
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

  /** That it expires counts, not when: the cluster has a clock of its own. */
  @Override
  public void field(byte[] name, byte[] value, long expireAt) {
    if (expireAt >= Clock.system().wallMillis()) {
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
