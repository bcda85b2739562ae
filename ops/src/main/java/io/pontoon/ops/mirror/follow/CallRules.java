package io.pontoon.ops.mirror.follow;

import io.pontoon.common.resp.Args;
import io.pontoon.node.store.index.ValueType;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/** Chooses the rule by which a call on a large key becomes commands. */
@NullMarked
final class CallRules {
  /** Repeats on a follower what one call has done to one key. */
  interface Rule {
    /** Sends the commands, after the call. Returns false to have the key sent whole instead. */
    boolean send();
  }

  static final Rule GIVES_UP = () -> false;

  private CallRules() {}

  /** Runs before the call, whose arguments and key type are therefore not checked yet. */
  static Rule begin(RecordedCall call) {
    return switch (call.x.spec().effects().mirror()) {
      case WHOLE, INNER -> GIVES_UP;
      case SAME -> () -> same(call);
      case DEADLINE -> () -> true;
      case FIELDS -> () -> FieldRule.send(call);
      case SCORES -> () -> SortedSetRules.scores(call);
      case RANGE -> call.holds(ValueType.SORTED_SET) ? SortedSetRules.range(call) : GIVES_UP;
      case POP -> PopRules.pop(call);
      case MOVE -> () -> PopRules.move(call);
      case ENTRY -> call.holds(ValueType.STREAM) ? new EntryRule(call) : GIVES_UP;
      case PENDING -> call.holds(ValueType.STREAM) ? new PendingRule(call) : GIVES_UP;
      case SAMPLE -> call.holds(ValueType.TIME_SERIES) ? new SampleRule(call) : GIVES_UP;
      case ITEMS -> new ItemRule(call);
    };
  }

  /** Gives up on the forms that other servers refuse, and on one that needs a RESP3 connection. */
  private static boolean same(RecordedCall call) {
    Args args = call.x.args;
    if (Set.of("xackdel", "xdelex").contains(call.name()) && !call.features.admits(call.x.spec())) {
      return EntryRule.sendDeletions(call);
    }
    call.sendUnchanged();
    return switch (call.name()) {
      case "lrem" -> !args.is(1, Long.toString(Long.MIN_VALUE));
      case "json.arrpop" -> args.count() < 3 || !args.is(1, "FORMAT");
      case "vadd" -> !args.is(1, "STORED") || call.features.profile().isPontoon();
      default -> true;
    };
  }
}
