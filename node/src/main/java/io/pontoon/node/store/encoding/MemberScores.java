package io.pontoon.node.store.encoding;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Distinct members with their scores, collected on the heap. */
@NullMarked
public final class MemberScores {
  /** The approximate heap overhead of a member. */
  private static final int OVERHEAD = 112;

  /** The order of a sorted set, in which -0 equals 0. */
  private static final Comparator<Member> ORDER =
      (one, other) ->
          one.score != other.score ? Double.compare(one.score, other.score) : one.compareTo(other);

  /** Members are equal, and compare, by their names alone. */
  public static final class Member implements Comparable<Member> {
    private final byte[] name;
    private double score;

    private Member(byte[] name, double score) {
      this.name = name;
      this.score = score;
    }

    public byte[] name() {
      return name;
    }

    public double score() {
      return score;
    }

    @Override
    public int compareTo(Member other) {
      return Arrays.compareUnsigned(name, other.name);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Member member && Arrays.equals(name, member.name);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(name);
    }
  }

  private final Map<Member, Member> members = new LinkedHashMap<>();
  private final DoubleBinaryOperator merge;
  private long heapBytes;

  /** {@code merge} combines the earlier and the later score of a member that is added again. */
  public MemberScores(DoubleBinaryOperator merge) {
    this.merge = merge;
  }

  public void add(double score, byte[] name, int offset, int length) {
    Member member = new Member(Arrays.copyOfRange(name, offset, offset + length), score);
    Member earlier = members.putIfAbsent(member, member);
    if (earlier == null) {
      heapBytes += OVERHEAD + length;
    } else {
      earlier.score = merge.applyAsDouble(earlier.score, score);
    }
  }

  /** An estimate of the heap in use, which is the same on all replicas. */
  public long heapBytes() {
    return heapBytes;
  }

  /** The members in the order in which they were first added. */
  public Collection<Member> added() {
    return members.keySet();
  }

  /** The members in the order of a sorted set. */
  public List<Member> sorted() {
    List<Member> sorted = new ArrayList<>(members.keySet());
    sorted.sort(ORDER);
    return sorted;
  }
}
