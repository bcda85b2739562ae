package io.pontoon.router.transaction.plan;

import io.pontoon.common.command.CommandCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Conditions;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.PartHeader;
import io.pontoon.common.command.Refusal;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.GroupLink;
import io.pontoon.router.cluster.OutcomeToken;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.cluster.RouteTable;
import io.pontoon.router.scatter.CommandList;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.scatter.TransactionParts;
import io.pontoon.router.transaction.Endings;
import io.pontoon.router.transaction.TransactionContext;
import io.pontoon.router.transaction.plan.Plan.Call;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * One attempt of a {@link PlannedBatch}, in three steps: lock, if an earlier attempt has met a
 * conflict; run the procedures against a {@link Planner}; prepare the plan in all its groups at
 * once. As with an {@link Attempt}, it is committed exactly when all have granted their parts.
 *
 * <p>It waits for a lock only while it holds none in a group with a higher number, so there is no
 * deadlock: locks are taken in ascending order, and from then on neither trials nor prepares wait.
 */
final class PlannedAttempt {
  private static final long PAUSE_NANOS = 2_000_000;

  private final TransactionContext context;
  private final Endings endings;
  private final PlannedBatch batch;
  private final PlannedTransaction first;
  private final RouteTable routes;
  private final Plan plan = new Plan();
  private final Planner planner;

  /** Groups that may hold keys for it. */
  private final TreeSet<Integer> asked = new TreeSet<>();

  /** Of each participant an index of its log from before any group was told that it is one. */
  private final TreeMap<Integer, Long> known = new TreeMap<>();

  /** By which groups know it; 0 until the first is asked for locks. */
  private long number;

  private Runnable onGiveUp = () -> {};
  private boolean readsClock;
  private boolean isLong;
  private boolean prepares;
  private boolean over;

  PlannedAttempt(TransactionContext context, Endings endings, PlannedBatch batch) {
    this.context = context;
    this.endings = endings;
    this.batch = batch;
    this.first = batch.members().getFirst();
    this.routes = context.routes();
    this.planner = new Planner(context, this, plan, routes);
  }

  int[] groups() {
    return first.session.groups();
  }

  boolean mayAssume(CommandSpec spec) {
    return batch.mayAssume(spec);
  }

  void onGiveUp(Runnable action) {
    onGiveUp = action;
  }

  void readsClock() {
    readsClock = true;
  }

  boolean isOverMemory() {
    return batch.isOverMemory();
  }

  boolean isOver() {
    return over;
  }

  void begin() {
    TreeMap<Integer, List<byte[]>> locks = new TreeMap<>();
    if (batch.locksAll()) {
      Arrays.stream(groups()).forEach(group -> locks.put(group, List.of()));
    } else {
      for (ByteBuffer key : batch.locks()) {
        locks.computeIfAbsent(groupOf(key.array()), none -> new ArrayList<>()).add(key.array());
      }
    }
    locks.keySet().forEach(this::enlist);
    lock(locks);
  }

  private int groupOf(byte[] key) {
    return routes.groupOf(key);
  }

  private void enlist(int group) {
    GroupLink link = context.link(group);
    known.putIfAbsent(group, link == null ? 0 : link.knownIndex());
  }

  private void lock(TreeMap<Integer, List<byte[]>> left) {
    Map.Entry<Integer, List<byte[]>> next = left.pollFirstEntry();
    if (next == null) {
      limitLocks();
      run(0);
    } else if (batch.locksAll() && context.routes().slotsEpoch() != routes.slotsEpoch()) {
      moved(); // a slot could be counted in two groups, or in none
    } else {
      int flags =
          PartHeader.HOLDS | PartHeader.WAITS | (batch.locksAll() ? PartHeader.ALL_KEYS : 0);
      ask(next.getKey(), flags, new CommandList(), next.getValue(), () -> lock(left));
    }
  }

  /** Those who wait for the locks must get them before their own deadlines. */
  private void limitLocks() {
    if (asked.isEmpty()) {
      return;
    }
    context.loop.later(
        context.loop.clusterClient().deadline() / 2,
        () -> {
          if (!prepares) {
            retry(
                0,
                "BUSY the script holds keys that others want for longer than half of"
                    + " router.deadline; not executed");
          }
        });
  }

  /** Runs the procedures from this one on. */
  private void run(int member) {
    if (over) {
      return;
    }
    if (member == batch.members().size()) {
      remember();
      return;
    }
    PlannedTransaction each = batch.members().get(member);
    each.procedure.run(
        planner,
        reply -> {
          each.reply = reply;
          run(member + 1);
        });
  }

  /** Has the session of a client that numbers its writes keep the reply. */
  private void remember() {
    if (first.numbered == null) {
      prepare();
      return;
    }
    Args kept = first.numbered.remember(first.reply);
    planner.call(
        context.compound.remember(),
        first.session.resp3() ? CommandCodec.RESP3 : 0,
        kept,
        true,
        reply -> {
          if (Arrays.equals(reply, kept.bytes(2))) {
            prepare();
          } else {
            fail(
                ReplyScan.isError(reply, 0)
                    ? Failure.ofReply(reply, 0)
                    : Failure.of("ERR the write was executed before"));
          }
        });
  }

  private void prepare() {
    if (plan.needsAllKeys() && !batch.locksAll()) {
      giveUp(batch::lockAll); // only now that it is known to end
      return;
    }
    if (readsClock && !isLong && plan.writes() && batch.lockForClock(plan.keys())) {
      giveUp(batch::beginAgain);
      return;
    }
    prepares = true;
    // A later member begins to track the key only after the trial, and could miss a change.
    boolean sharesTrial = batch.members().size() > 1 && !plan.groups().isEmpty();
    if (asked.isEmpty() && first.watch == 0 && plan.isSingleRead() && !sharesTrial) {
      committed();
      return;
    }
    boolean mayWait = asked.isEmpty();
    plan.groups().forEach(this::enlist);
    first.watched.forEach(key -> enlist(groupOf(key)));
    Runnable granted = new Countdown(known.size(), this::committed);
    for (int group : known.keySet()) {
      int flags = mayWait && group == known.lastKey() ? PartHeader.WAITS : 0;
      ask(
          group,
          flags,
          plan.encode(group, plan.calls(group), true, context.compound),
          List.of(),
          granted);
    }
  }

  private void ask(
      int group, int flags, CommandList commands, List<byte[]> locks, Runnable granted) {
    if (over) {
      return;
    }
    number = number == 0 ? endings.open() : number;
    List<byte[]> keys = new ArrayList<>(locks);
    first.watched.stream().filter(key -> groupOf(key) == group).forEach(keys::add);
    int watched = keys.size() - locks.size();
    PartHeader header =
        new PartHeader(
            flags | (commands.changesReadKeys() ? PartHeader.EXCLUSIVE : 0),
            endings.self(),
            number,
            known.get(group),
            watched == 0 ? 0 : first.watch,
            watched,
            List.copyOf(known.keySet()));
    commands.write(context.compound, header.encode(), keys, context.args);
    asked.add(group);
    GroupLink link = context.link(group);
    Answer answer =
        new Answer(
            group,
            reply -> {
              batch.members().forEach(each -> each.session.granted());
              granted.run();
            });
    if (link == null) {
      moved();
    } else if (!context.send(link, context.compound.part(), false, context.args, answer)) {
      busy(group);
    }
  }

  private void committed() {
    over = true;
    Runnable answer =
        () -> batch.members().forEach(each -> each.sink.onReply(each.reply, 0, each.reply.length));
    if (number == 0) {
      answer.run();
    } else {
      endings.commitSoon(
          number,
          List.copyOf(asked),
          routes.hasKeyspaceEvents() ? plan.eventOrder() : null,
          answer);
    }
    batch.release();
  }

  /** Runs calls at their group's leader without effect; {@code then} takes the last one's reply. */
  void trial(int group, List<Call> calls, boolean checked, Consumer<byte[]> then) {
    if (over) {
      return;
    }
    byte[] id =
        asked.isEmpty() ? new byte[0] : ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    plan.encode(group, calls, checked, context.compound)
        .write(context.compound, id, List.of(), context.args);
    GroupLink link = context.link(group);
    Answer answer =
        new Answer(
            group,
            reply -> {
              int time = ReplyScan.afterLine(reply, 0);
              int ahead = ReplyScan.afterLine(reply, time);
              plan.tried(group, ReplyScan.number(reply, time), ReplyScan.number(reply, ahead));
              first.session.answered();
              then.accept(
                  Arrays.copyOfRange(reply, ReplyScan.afterLine(reply, ahead), reply.length));
            });
    if (link == null) {
      moved();
    } else if (!context.read(link, context.compound.trial(), context.args, answer)) {
      busy(group);
    }
  }

  /** Has any replica of the group run a command on values that were fetched. */
  void evaluate(int group, int flags, Args command, Consumer<byte[]> then) {
    if (CommandCodec.sizeBound(command) > GatheredCommand.BYTES_MAX) {
      fail(Failure.of(GatheredCommand.TOO_LARGE));
    } else if (!context
        .loop
        .clusterClient()
        .compute(group, context.evaluate, flags, command, new Answer(group, then))) {
      busy(group);
    }
  }

  /** See {@link Planner#detach}. */
  boolean detach() {
    isLong = true;
    if (batch.members().size() > 1) {
      fail(Failure.of("BUSY a long script holds its keys; not executed"));
    } else {
      batch.release();
    }
    return !over;
  }

  /** Ends an attempt that some group has not granted and never will. */
  private void giveUp(Runnable then) {
    if (over) {
      return;
    }
    over = true;
    onGiveUp.run();
    if (number != 0) {
      endings.abort(number, List.copyOf(asked));
    }
    then.run();
  }

  void fail(Failure error) {
    giveUp(() -> batch.fail(error));
  }

  void retry(long nanos, String error) {
    giveUp(() -> batch.retry(nanos, error));
  }

  void tooLarge() {
    fail(
        Failure.of(
            "ERR the script's commands are larger than 16 MiB, the most that one transaction may"
                + " bring; not executed"));
  }

  private void busy(int group) {
    fail(Failure.busy(group));
  }

  private void moved() {
    context.loop.clusterClient().mapIsStale();
    retry(
        PAUSE_NANOS,
        "CLUSTERDOWN The cluster is down: a slot has been on the move for longer than the deadline;"
            + " not executed");
  }

  private void refused(Refusal why) {
    switch (why) {
      case LOCKED -> conflict();
      case MOVED -> moved();
      case ENDED ->
          retry(0, "BUSY the transaction was given up for longer than the deadline; not executed");
      case CHANGED -> giveUp(this::watchFailed);
    }
  }

  private void conflict() {
    giveUp(() -> batch.conflict(plan.keys(), batch.locks().isEmpty() ? 0 : PAUSE_NANOS));
  }

  private void watchFailed() {
    RespWriter writer = context.writer(first.session.resp3());
    writer.nilArray();
    byte[] nil = writer.toBytes();
    first.sink.onReply(nil, 0, nil.length);
    batch.release();
  }

  /** The group's call with this index does not have the reply that the plan expects. */
  private void stale(int group, int index) {
    Call call = index == Conditions.EXPIRED ? null : plan.calls(group).get(index);
    if (call != null && call.expected == Conditions.NO_ERROR && batch.mayAssume(call.spec)) {
      giveUp(() -> batch.distrust(call.spec));
    } else {
      conflict();
    }
  }

  /** It is not known whether a group has granted its part: the groups find out. */
  private void unknown(Failure error) {
    over = true;
    List<Integer> groups = List.copyOf(known.keySet());
    endings.resolve(number, groups);
    for (PlannedTransaction each : batch.members()) {
      byte[] recipe = TransactionParts.none(routes, groups()).recipe(0, false, each.reply);
      OutcomeToken token =
          new OutcomeToken.OfTransaction(
              each.session.resp3(),
              endings.self(),
              number,
              groups,
              List.copyOf(known.values()),
              recipe);
      each.sink.onError(token.error(error.detail()));
    }
    batch.release();
  }

  /** What a group answers in any of the steps. Only an array lets the attempt go on. */
  private final class Answer implements ReplySink {
    private final int group;
    private final Consumer<byte[]> then;

    Answer(int group, Consumer<byte[]> then) {
      this.group = group;
      this.then = then;
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      if (over) {
        return;
      }
      byte[] reply = Arrays.copyOfRange(from, offset, offset + length);
      switch (reply[0]) {
        case '*' -> then.accept(reply);
        case ':' -> stale(group, (int) ReplyScan.number(reply, 0));
        case '-' -> onError(Failure.ofReply(reply, 0));
        default -> refused(Refusal.of(reply, 0, length));
      }
    }

    @Override
    public void onError(Failure failure) {
      if (over) {
        return;
      }
      if (failure.is(Failure.Kind.TRYAGAIN)) {
        retry(PAUSE_NANOS, failure.text());
      } else if (failure.is(Failure.Kind.OOM) && batch.members().size() == 1 && !isOverMemory()) {
        giveUp(batch::overMemory);
      } else if (!failure.isIndeterminate()) {
        fail(failure);
      } else if (prepares) {
        unknown(failure);
      } else {
        fail(
            Failure.of(
                "CLUSTERDOWN The cluster is down: group "
                    + group
                    + " does not answer; not executed"));
      }
    }

    @Override
    public void onMoved() {
      moved();
    }
  }
}
