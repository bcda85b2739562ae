package io.pontoon.router.transaction;

import io.pontoon.common.protocol.BatchTimes;
import io.pontoon.common.protocol.SlowCall;
import io.pontoon.router.cluster.reply.ReplyTimes;
import io.pontoon.router.cluster.reply.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.NullMarked;

/**
 * The timing of commands that travel in one transaction. All of them wait for its locks and its
 * replication. A slow call is charged to the command that has caused it, and the rest of the
 * execution is shared equally.
 */
@NullMarked
record JointTiming(List<Member> members) implements Timing {
  /** One command, and a test for the calls that it may have caused. */
  record Member(Timing timing, Predicate<SlowCall> causes) {}

  /** The timing of all commands of these transactions. */
  static Timing of(List<? extends QueuedTransaction<?>> transactions) {
    List<Member> members = new ArrayList<>(transactions.size());
    transactions.forEach(each -> each.addTimings(members));
    return members.size() == 1 ? members.getFirst().timing : new JointTiming(members);
  }

  @Override
  public void replied(ReplyTimes times) {
    if (times.execution() == BatchTimes.UNKNOWN) {
      members.forEach(each -> each.timing.replied(times));
      return;
    }
    List<SlowCall> left = new ArrayList<>(times.slowCalls());
    long shared = Math.max(0, times.execution() - nanos(left)) / members.size();
    for (int i = 0; i < members.size(); i++) {
      Member member = members.get(i);
      List<SlowCall> own = take(left, i == members.size() - 1 ? any -> true : member.causes);
      // The list of ordinary calls only feeds counters, so all of it can be attributed to the first
      // member.
      member.timing.replied(
          times.share(shared + nanos(own), i == 0 ? times.calls() : List.of(), own));
    }
  }

  private static List<SlowCall> take(List<SlowCall> from, Predicate<SlowCall> wanted) {
    List<SlowCall> taken = from.isEmpty() ? List.of() : from.stream().filter(wanted).toList();
    from.removeAll(taken);
    return taken;
  }

  private static long nanos(List<SlowCall> calls) {
    return calls.isEmpty() ? 0 : calls.stream().mapToLong(SlowCall::nanos).sum();
  }

  @Override
  public void waits(Wait reason) {
    members.forEach(each -> each.timing.waits(reason));
  }

  @Override
  public void restarts(Wait reason) {
    members.forEach(each -> each.timing.restarts(reason));
  }
}
