package io.pontoon.router.command.script;

import io.pontoon.common.acl.Permissions;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.Publications;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.audit.AuditRecord;
import io.pontoon.router.audit.PendingCalls;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.command.search.SearchHandlers;
import io.pontoon.router.locality.UsageObserver;
import io.pontoon.router.request.CachedReads;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientSession;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.Request;
import io.pontoon.router.request.Routing;
import io.pontoon.router.request.state.CommandTiming;
import io.pontoon.router.scatter.Countdown;
import io.pontoon.router.script.GroupRequest;
import io.pontoon.router.script.PublishingReply;
import io.pontoon.router.script.ScriptCaller;
import io.pontoon.router.script.ScriptOwner;
import io.pontoon.router.script.ScriptRouting;
import io.pontoon.router.transaction.plan.PlannedTransaction;
import io.pontoon.router.transaction.plan.Planner;
import io.pontoon.router.transaction.plan.Procedure;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Between a script and its client, whose next commands it blocks. When the script has committed it
 * publishes the script's messages, and then passes on the reply.
 */
public final class ScriptResult implements ScriptCaller, ReplySink {
  /** So many messages leave together, so that those of a later script do not come between them. */
  private static final int MESSAGES_AT_ONCE = 256;

  private final CommandTable table;
  private final Routing routing;
  private final SearchHandlers search;
  private final ClientContext client;
  private final PendingReply pendingReply;
  private final ReplySink sink;

  /** The length of the reply while it waits for its messages to be published. */
  private int parkedBytes;

  private final boolean isExec;
  private final long since;
  private final Publications publications = new Publications();
  private int attempts;
  private boolean hasUnsentMessages;

  private final CachedReads.PlannedWrites writes;

  /** Null unless the router runs the script. */
  private UsageObserver.ScriptUsage usage;

  /** The audited calls of this attempt, and the one that awaits its reply; null for none. */
  private PendingCalls audited;

  private PendingCalls.Call unanswered;

  private Remedy remedy = Remedy.NONE;

  /** Whether a group runs this attempt in slices. */
  private boolean isSliced;

  /** Whether a script has made a call that no group can execute. */
  private boolean needsRouter;

  private boolean readsAllKeys;

  ScriptResult(
      CommandTable table,
      Routing routing,
      SearchHandlers search,
      Request request,
      ReplySink sink,
      boolean isExec) {
    this.table = table;
    this.routing = routing;
    this.search = search;
    this.client = request.client();
    this.pendingReply = request.reply();
    this.sink = sink;
    this.isExec = isExec;
    this.since = pendingReply.since;
    this.writes = client.loop().cachedReads().new PlannedWrites();
  }

  /** The transaction that runs the procedure for this client. */
  public PlannedTransaction transaction(
      ClientSession session, CommandSpec spec, Args args, Procedure procedure) {
    usage = client.loop().usage().beginScript(spec, args);
    writes.add(spec, args);
    return new PlannedTransaction(
        session,
        spec,
        args,
        (planner, reply) -> {
          publications.clear(); // those of an attempt that was given up
          audited = null;
          isSliced = false;
          client.loop().counters().scriptPlanned(attempts++ > 0);
          procedure.run(planner, reply);
        },
        this);
  }

  /** Another way to execute a script after its planned transaction has failed. */
  public interface Remedy {
    Remedy NONE = (_, _) -> false;

    /** Returns whether it takes over; if not, the client gets the failure. */
    boolean takesOver(Failure failure, UsageObserver.ScriptUsage usage);
  }

  /** Sets the remedy. It is asked only about a script that a group may still be able to run. */
  public ScriptResult with(Remedy other) {
    remedy = other;
    return this;
  }

  @Override
  public boolean resp3() {
    return client.state().resp3;
  }

  @Override
  public long now() {
    return client.now();
  }

  @Override
  public Permissions permissions() {
    return client.state().permissions();
  }

  @Override
  public String denial(CommandSpec spec, Args args) {
    String denied = client.loop().authorization().refusalInScript(client, spec, args);
    return denied != null || client.state().keyspace() == null
        ? denied
        : client.admission().tenant().memoryRefusal(spec, args);
  }

  @Override
  public void calls(CommandSpec spec, Args args, int database) {
    needsRouter |= !ScriptRouting.mayCallInGroup(spec);
    readsAllKeys |= spec.isOfAllKeys();
    unanswered = client.loop().auditor().inScript(client, spec, args, database);
    if (unanswered != null) {
      audited = audited == null ? client.loop().auditor().newCalls() : audited;
      audited.add(unanswered);
    }
  }

  @Override
  public void replied(byte[] reply) {
    if (unanswered != null) {
      unanswered.replied(reply, 0);
      unanswered = null;
    }
  }

  private void audit(String errorCode) {
    if (audited != null) {
      audited.end(errorCode);
    }
  }

  @Override
  public String timeUp() {
    return client.admission().quota().checkTime(client.loop().clockNow() - since);
  }

  @Override
  public void reads(CommandSpec spec, Args args) {
    if (client.tracking() != null) {
      client.tracking().readByScript(spec, args);
    }
  }

  @Override
  public void uses(CommandSpec spec, Args args) {
    usage.addCall(spec, args);
    writes.add(spec, args);
  }

  @Override
  public void runsInSlices(GroupRequest request) {
    isSliced = true;
    writes.add(request.row(), request.args());
    if (client.tracking() != null) {
      client.tracking().sendsScript(request.row(), request.args());
    }
  }

  @Override
  public void runAtRouter(CommandSpec spec, Args args, Consumer<byte[]> reply) {
    PendingReply part = client.partOf(pendingReply.whole(), new Copying(reply));
    routing.handle(new Request(client, client.session(), spec, args, part));
  }

  @Override
  public void search(
      Planner planner,
      CommandSpec spec,
      Args args,
      int database,
      boolean resp3,
      Consumer<byte[]> reply) {
    search.plan(planner, SearchHandlers.caller(client, database, resp3), spec, args, reply);
  }

  @Override
  public boolean publishLater(CommandSpec spec, Args args) {
    publications.add(spec, args);
    return publications.bytes() <= ClientBatch.COMMAND_MAX;
  }

  /** Plans a PUBLISH that a transaction has queued; it is sent after the commit. */
  public void publishQueued(CommandSpec spec, Args args, Consumer<byte[]> reply) {
    publications.add(spec, args);
    receivers(
        spec,
        args,
        count -> reply.accept((":" + count + "\r\n").getBytes(StandardCharsets.US_ASCII)));
  }

  @Override
  public void receivers(CommandSpec spec, Args args, LongConsumer then) {
    client
        .loop()
        .bus()
        .receivers(
            args.bytes(0), spec.hasShardChannels(), count -> then.accept(Math.max(0, count)));
  }

  @Override
  public void onReply(byte[] from, int offset, int length) {
    if (usage != null) {
      usage.end();
    }
    writes.committed();
    publications.read(from, offset, length);
    boolean watchFailed = isExec && ReplyScan.isNil(from, offset);
    audit(watchFailed ? "EXECABORT" : null);
    if (publications.bytes() == 0 || watchFailed) {
      sink.onReply(from, offset, length);
      return;
    }
    client.replies().parked().add(length);
    parkedBytes = length;
    publish(publications.messages(table), new PublishingReply(from, offset, length));
  }

  /** Times a script that the router runs within a MULTI block as a command of its own. */
  public Procedure timed(CommandSpec spec, Args args, Procedure script) {
    CommandTiming timing = pendingReply.keep();
    return (planner, reply) -> {
      long before = timing.execution();
      script.run(
          planner,
          bytes -> {
            long nanos = timing.execution() - before;
            boolean failed = ReplyScan.isError(bytes, 0);
            client.loop().slowCommands().called(timing, spec, args, failed, nanos);
            reply.accept(bytes);
          });
    };
  }

  ScriptOwner owner() {
    return ScriptCommands.owner(client);
  }

  boolean hasUnsentMessages() {
    return hasUnsentMessages;
  }

  private void publish(List<Publications.Message> left, PublishingReply reply) {
    if (left.isEmpty()) {
      client.replies().parked().add(-parkedBytes);
      byte[] bytes = reply.bytes();
      sink.onReply(bytes, 0, bytes.length);
      return;
    }
    int count = Math.min(left.size(), MESSAGES_AT_ONCE);
    hasUnsentMessages = count < left.size();
    Runnable published =
        new Countdown(
            count,
            () -> client.loop().later(0, () -> publish(left.subList(count, left.size()), reply)));
    for (Publications.Message next : left.subList(0, count)) {
      runAtRouter(
          next.spec(),
          next.args(),
          receivers -> {
            reply.published(next, receivers);
            published.run();
          });
    }
  }

  @Override
  public void onError(Failure failure) {
    if (mayRunInGroup(failure) && remedy.takesOver(failure, usage)) {
      return;
    }
    Failure error = isExec ? failure.ofExec() : failure;
    audit(AuditRecord.codeOf(error.text()));
    sink.onError(new Failure(error.kind(), error.text().replace('\r', ' ').replace('\n', ' ')));
  }

  /** A command on all keys cannot be sliced, so a group helps only if the heap was too small. */
  private boolean mayRunInGroup(Failure failure) {
    return !isSliced && !needsRouter && (!readsAllKeys || failure.is(Failure.Kind.TOO_LARGE));
  }

  private record Copying(Consumer<byte[]> then) implements ReplySink {
    @Override
    public void onReply(byte[] from, int offset, int length) {
      then.accept(Arrays.copyOfRange(from, offset, offset + length));
    }

    @Override
    public void onError(Failure failure) {
      then.accept(failure.reply());
    }
  }
}
