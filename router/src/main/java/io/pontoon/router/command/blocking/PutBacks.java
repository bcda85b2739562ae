package io.pontoon.router.command.blocking;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.protocol.ClientBatch;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.scatter.CommandList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns elements that were popped for clients that cannot be answered to the keys they came from.
 * One for each loop.
 *
 * <p>A put-back is an ordinary write, so it is rerouted after slot moves, waits for locks and wakes
 * other blocked clients. It is sent again only when it was certainly not executed. Put-backs are
 * sent in the reverse order of their pops, which restores the order of a list; for that they wait
 * briefly for other abandoned pops whose results are still unknown.
 */
@NullMarked
public final class PutBacks {
  private static final Logger log = LoggerFactory.getLogger(PutBacks.class);
  private static final long GATHER_NANOS = 1_000_000_000;
  private static final long RETRY_NANOS = 100_000_000;

  /** A put-back is copied while it is in flight, so further ones wait above this many bytes. */
  private static final long SENT_BYTES_MAX = 4 << 20;

  private static final Comparator<PutBack> LAST_POP_FIRST =
      Comparator.<PutBack>comparingLong(each -> -each.order).thenComparingInt(each -> each.part);

  private final CommandTable table;
  private final CompoundCommand compound;
  private final RouterLoop loop;
  private final ClientReads noReads = new ClientReads();
  private final List<Runnable> whenSettled = new ArrayList<>();
  private List<PutBack> due = new ArrayList<>();
  private long dueSince;
  private long pops;
  private long sentBytes;

  /** Abandoned pops whose results are not known yet. */
  private int unresolved;

  /** Put-backs that are due, in flight or about to be retried. */
  private int unfinished;

  PutBacks(CommandTable table, RouterLoop loop) {
    this.table = table;
    this.compound = new CompoundCommand(table);
    this.loop = loop;
  }

  /** Tracks a pop that is about to be sent; null if the command needs no put-back. */
  @Nullable Pop track(@Nullable PopForm form) {
    return form == null ? null : new Pop(form, ++pops);
  }

  /** One attempt of a blocking pop. */
  final class Pop {
    private final PopForm form;
    private final long order;
    private boolean abandoned;

    private Pop(PopForm form, long order) {
      this.form = form;
      this.order = order;
    }

    /**
     * Called when the client will not get the result. {@link #undo} or {@link #end} must follow.
     */
    void abandon() {
      unresolved += abandoned ? 0 : 1;
      abandoned = true;
    }

    /** Puts back the elements of this reply, if it has any. */
    void undo(byte[] reply, int offset) {
      if (PopForm.hasElements(reply, offset)) {
        int part = 0;
        for (Args args : form.undo(reply, offset)) {
          unfinished++;
          new PutBack(form, order, part++, args).becomeDue();
        }
      }
      end();
    }

    /** Called when the pop's result will never be known. */
    void lost(String error) {
      log.warn("a cancelled blocking pop may have removed an element: {}", error);
      end();
    }

    /** Called when nothing was popped. */
    void end() {
      unresolved -= abandoned ? 1 : 0;
      abandoned = false;
      loop.wake();
    }
  }

  /** Runs the action once no pop is unresolved and all elements are back. */
  public void whenSettled(Runnable action) {
    whenSettled.add(action);
    loop.wake();
  }

  /** Called when the router stops. */
  public void stop() {
    if (unresolved + unfinished > 0) {
      log.warn(
          "stopping with {} cancelled blocking pops unconfirmed; their elements may be lost",
          unresolved + unfinished);
    }
  }

  /** Sends the put-backs that are due. Called at the end of each tick. */
  public void flush() {
    if (!due.isEmpty() && (unresolved == 0 || loop.now() - dueSince >= GATHER_NANOS)) {
      List<PutBack> all = due;
      due = new ArrayList<>();
      all.sort(LAST_POP_FIRST);
      for (PutBack each : all) {
        if (sentBytes < SENT_BYTES_MAX) {
          each.send();
        } else {
          due.add(each);
        }
      }
    }
    if (!whenSettled.isEmpty() && unresolved == 0 && unfinished == 0) {
      whenSettled.forEach(Runnable::run);
      whenSettled.clear();
    }
  }

  /** One command that returns elements to a key. */
  private final class PutBack implements ReplySink {
    private final PopForm form;
    private final long order;
    private final int part;
    private final Args args;

    /** It cannot be refused, so it counts as heap in use, for which other replies wait. */
    private final long bytes;

    PutBack(PopForm form, long order, int part, Args args) {
      this.form = form;
      this.order = order;
      this.part = part;
      this.args = args;
      this.bytes = CommandCodec.sizeBound(args);
      loop.clusterClient().large().takeAnyway(bytes);
    }

    void becomeDue() {
      if (due.isEmpty()) {
        dueSince = loop.now();
        loop.later(GATHER_NANOS, () -> {}); // schedules another tick
      }
      due.add(this);
    }

    /**
     * Sends the put-back in a transaction, because only a command in a transaction can be exempt
     * from the memory limit. A put-back that is too large for a transaction is sent as a plain
     * command, and retried while memory is full.
     */
    void send() {
      int flags = form.database() << CommandCodec.DATABASE_SHIFT;
      CommandSpec push = table.find(form.push());
      CommandList commands = new CommandList();
      Args transaction = new Args();
      if (commands.add(push, flags | CommandCodec.ALLOW_OOM, args)) {
        commands.write(compound, new byte[0], List.of(), transaction);
      }
      boolean fits =
          commands.count() > 0 && CommandCodec.sizeBound(transaction) <= ClientBatch.COMMAND_MAX;
      int id = (fits ? compound.transaction(true) : push).id();
      int group = loop.clusterClient().table().groupOf(args.bytes(0));
      GroupLink link = loop.clusterClient().link(group);
      sentBytes += bytes;
      if (link == null
          || !link.add(id, flags, true, noReads, fits ? transaction : args, this, loop.now())) {
        retry();
      }
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      int result = from[offset] == '*' ? ReplyScan.afterLine(from, offset) : offset;
      if (ReplyScan.isError(from, result)) {
        onError(Failure.ofReply(from, result));
      } else {
        loop.counters().putBacks().increment();
        finish();
      }
    }

    @Override
    public ReplySink onOverdue(Failure failure) {
      return this;
    }

    @Override
    public void onError(Failure failure) {
      if (failure.isIndeterminate()
          || failure.is(Failure.Kind.WRONGTYPE)
          || failure.is(Failure.Kind.ERR)) {
        giveUp(failure.text());
      } else {
        retry();
      }
    }

    @Override
    public boolean isForClient() {
      return false;
    }

    private void giveUp(String why) {
      log.warn("could not put back an element that was popped for a departed client: {}", why);
      finish();
    }

    private void retry() {
      sentBytes -= bytes;
      loop.later(RETRY_NANOS, this::becomeDue);
      loop.wake();
    }

    private void finish() {
      sentBytes -= bytes;
      loop.clusterClient().large().giveBack(bytes);
      unfinished--;
      loop.wake();
    }
  }
}
