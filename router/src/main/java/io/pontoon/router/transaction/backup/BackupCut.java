package io.pontoon.router.transaction.backup;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.wire.PartHeader;
import io.pontoon.common.command.wire.Refusal;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.ClientReads;
import io.pontoon.router.cluster.group.GroupLink;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.scatter.CommandList;
import io.pontoon.router.transaction.Endings;
import io.pontoon.router.transaction.PartRequest;
import io.pontoon.router.transaction.PrepareRound;
import io.pontoon.router.transaction.PrepareRound.Order;
import io.pontoon.router.transaction.TransactionLoop;
import io.pontoon.router.transaction.Veto;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Has all groups take a snapshot of one moment. A transaction gets the keys of all groups; then
 * nothing changes anywhere, and each group's leader begins its snapshot, which goes on when the
 * keys are free again. Each group answers whether it has kept its keys until then: so there was a
 * moment at which all were held, and every snapshot shows the state of that moment.
 *
 * <p>Clients wait as long as the keys are held, so that is bounded; when it takes too long the keys
 * are let go, and it begins again. One for each loop.
 */
public final class BackupCut {
  /** So long keys are held at the most, and a little longer for each group. */
  private static final long HOLD_NANOS = 1_000_000_000;

  private static final long HOLD_NANOS_OF_GROUP = 2_000_000;
  private static final long ASK_AGAIN_NANOS = 2_000_000;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final long PREPARE_AGAIN_NANOS = 20_000_000;
  private static final int STALLS_MAX = 20;

  /** How long a backup is retried while slots, rules or leaders change. */
  private static final long PATIENCE_NANOS = 60_000_000_000L;

  private static final String MOVING = "TRYAGAIN no backup: slots are migrating";

  /**
   * What was taken.
   *
   * @param loop by which the nodes know the backup, with {@code number}
   * @param heldNanos for how long keys were held
   */
  public record Cut(long loop, long number, long heldNanos, List<BackupPart> parts) {}

  /** Is told the end; exactly one of both comes. */
  public interface Receiver {
    void taken(Cut cut);

    void failed(String error);
  }

  private final TransactionLoop loop;
  private final Endings endings;

  private final CommandSpec release;
  private final CommandSpec dbsize;
  private final ClientReads own = new ClientReads();

  public BackupCut(CommandTable table, TransactionLoop loop, Endings endings) {
    this.loop = loop;
    this.endings = endings;

    this.release = table.internal("release");
    this.dbsize = table.find("dbsize");
  }

  private ClusterClient cluster() {
    return loop.clusterClient();
  }

  /** Takes one as soon as all groups answer: no keys are held while one of them cannot. */
  public void take(Receiver receiver) {
    new Backup(receiver).prepare();
  }

  private final class Backup implements BackupPreparation.Listener {
    private final Receiver receiver;
    private final long deadline = loop.clockNow() + PATIENCE_NANOS;

    /** The attempts that have held keys for {@link #HOLD_NANOS} in vain. */
    private int stalls;

    /** Whether the groups are asked one after the other, so that all of them may wait. */
    private boolean inOrder;

    Backup(Receiver receiver) {
      this.receiver = receiver;
    }

    void prepare() {
      new BackupPreparation(loop, this).start(dbsize, own);
    }

    @Override
    public void ready() {
      new Attempt(this, cluster().table().groups()).begin();
    }

    @Override
    public void notYet(String error) {
      retry(error, PREPARE_AGAIN_NANOS);
    }

    @Override
    public void failed(String error) {
      receiver.failed(error);
    }

    void retry(String error, long pause) {
      if (stalls >= STALLS_MAX || loop.clockNow() - deadline >= 0) {
        receiver.failed(error);
      } else {
        loop.later(pause, this::prepare);
      }
    }
  }

  private final class Attempt implements PrepareRound.Owner {
    private final Backup of;
    private final PrepareRound round = new PrepareRound(endings, this);
    private final long begun = loop.clockNow();

    /** Those whose answer is awaited now. */
    private final TreeSet<Integer> open = new TreeSet<>();

    private final TreeMap<Integer, BackupPart> parts = new TreeMap<>();

    Attempt(Backup of, int[] groups) {
      this.of = of;
      Arrays.stream(groups).forEach(round::enlist);
    }

    void begin() {
      after(
          HOLD_NANOS + HOLD_NANOS_OF_GROUP * round.groups().size(),
          () -> {
            of.stalls++;
            again("BUSY no backup: groups " + open + " did not answer in time", PAUSE_NANOS);
          });
      open.addAll(round.groups());
      round.lock(of.inOrder ? Order.ASCENDING : Order.PARALLEL, () -> askAll(this::take));
    }

    private void askAll(Consumer<Integer> ask) {
      open.addAll(round.groups());
      round.groups().forEach(ask);
    }

    private void after(long nanos, Runnable then) {
      loop.later(
          nanos,
          () -> {
            if (!round.isOver()) {
              then.run();
            }
          });
    }

    @Override
    public PartRequest partFor(int group) {
      int flags = PartHeader.HOLDS | PartHeader.ALL_KEYS;
      return new PartRequest(flags, new CommandList(), List.of(), List.of(), List.of(), false);
    }

    @Override
    public void onGranted(int group, byte[] replies) {
      open.remove(group);
    }

    @Override
    public void onVeto(int group, Veto veto) {
      if (veto instanceof Veto.Refused(Refusal why) && why == Refusal.LOCKED && !of.inOrder) {
        of.inOrder = true;
        stop();
        loop.later(0, of::ready);
        return;
      }
      String refuses = "BUSY no backup: group " + group + " did not grant the lock on its keys";
      again(
          switch (veto) {
            case Veto.Refused(Refusal why) when why == Refusal.MOVED -> MOVING;
            case Veto.Refused _, Veto.Stale _, Veto.WatchesFailed _ -> refuses + "; try again";
            case Veto.Outdated _ -> MOVING;
            case Veto.Rejected(Failure failure) -> refuses + ": " + failure.text();
            case Veto.Failed(Failure failure) -> failure.text();
            case Veto.QueueFull _, Veto.NoGroup _ ->
                "BUSY no backup: group " + group + " is overloaded";
          },
          PAUSE_NANOS);
    }

    @Override
    public void onNoVote(int group, Failure failure) {
      again(failure.text(), PAUSE_NANOS);
    }

    /** All keys of all groups are held: a group's leader takes its snapshot. */
    private void take(int group) {
      if (round.isOver()) {
        return;
      }
      cluster()
          .admin()
          .askForBackup(
              cluster().leader(group),
              group,
              endings.self(),
              round.number(),
              BackupRequest.Kind.TAKE,
              0,
              reply -> taken(group, reply));
    }

    private void taken(int group, BackupReply reply) {
      if (round.isOver() || !open.contains(group)) {
        return;
      }
      switch (reply.status()) {
        case DONE -> {
          parts.put(group, MessageCodec.decode(BackupPart.class, reply.bytes()));
          open.remove(group);
          if (open.isEmpty()) {
            askAll(this::release);
          }
        }
        case LATER, GONE -> after(ASK_AGAIN_NANOS, () -> take(group));
        case REFUSED -> {
          stop();
          of.receiver.failed("ERR no backup: " + reply.text());
        }
      }
    }

    /** The group's clients go on. */
    private void release(int group) {
      GroupAnswer answer =
          new GroupAnswer() {
            @Override
            void replied(byte[] reply) {
              released(group, reply[0] == ':' && reply[1] == '1');
            }

            @Override
            void failed(String error) {
              released(group, false);
            }
          };
      GroupLink link = cluster().link(group);
      Args name = endings.name(round.number());
      if (link == null || !link.add(release.id(), 0, true, own, name, answer, loop.now())) {
        released(group, false);
      }
    }

    private void released(int group, boolean hadHeld) {
      if (round.isOver()) {
        return;
      }
      open.remove(group);
      if (!hadHeld) {
        again("BUSY no backup: group " + group + " released the lock on its keys too early", 0);
      } else if (open.isEmpty()) {
        List<BackupPart> whole = withSlots(List.copyOf(parts.values()));
        if (whole == null) {
          again(MOVING, PAUSE_NANOS);
        } else {
          round.abort();
          long heldNanos = loop.clockNow() - begun;
          of.receiver.taken(new Cut(endings.self(), round.number(), heldNanos, whole));
        }
      }
    }

    private void again(String why, long pause) {
      if (round.isOver()) {
        return;
      }
      stop();
      of.retry(why, pause);
    }

    /** Lets go of everything. */
    private void stop() {
      round.abort();
      for (BackupPart part : parts.values()) {
        end(endings.self(), round.number(), part.group(), part.node());
      }
    }
  }

  /** A node may forget its snapshot. */
  public void end(long backupLoop, long number, int group, int node) {
    BackupRequest.Kind end = BackupRequest.Kind.END;
    cluster().admin().askForBackup(node, group, backupLoop, number, end, 0, reply -> {});
  }

  /**
   * Gives each slot to the one group whose snapshot has its keys: who holds it, or, while it is
   * between two groups, who is about to give it away. Null when there is none, which is so for a
   * moment when it arrives between two snapshots.
   */
  public static List<BackupPart> withSlots(List<BackupPart> parts) {
    BitSet found = new BitSet();
    for (BackupPart part : parts) {
      found.or(BitSet.valueOf(part.held()));
    }
    List<BackupPart> whole = new ArrayList<>();
    for (BackupPart part : parts) {
      BitSet slots = BitSet.valueOf(part.frozen());
      slots.andNot(found);
      found.or(slots);
      slots.or(BitSet.valueOf(part.held()));
      whole.add(part.holding(slots));
    }
    return found.cardinality() == Slots.COUNT ? whole : null;
  }
}
