package io.pontoon.router.transaction.backup;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.CompoundCommand;
import io.pontoon.common.command.PartHeader;
import io.pontoon.common.command.Refusal;
import io.pontoon.common.protocol.BackupPart;
import io.pontoon.common.protocol.BackupReply;
import io.pontoon.common.protocol.BackupRequest;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.Slots;
import io.pontoon.router.cluster.ClientReads;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Failure;
import io.pontoon.router.cluster.GroupLink;
import io.pontoon.router.cluster.ReplyScan;
import io.pontoon.router.cluster.ReplySink;
import io.pontoon.router.transaction.Endings;
import io.pontoon.router.transaction.TransactionLoop;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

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
  /** So long keys are held at the most. */
  private static final long HOLD_NANOS = 1_000_000_000;

  private static final long ASK_AGAIN_NANOS = 2_000_000;
  private static final long PAUSE_NANOS = 100_000_000;
  private static final int ATTEMPTS = 20;
  private static final String MOVING = "TRYAGAIN no backup: slots are on the move";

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
  private final CompoundCommand compound;
  private final CommandSpec release;
  private final CommandSpec dbsize;
  private final ClientReads own = new ClientReads();

  public BackupCut(CommandTable table, TransactionLoop loop, Endings endings) {
    this.loop = loop;
    this.endings = endings;
    this.compound = new CompoundCommand(table);
    this.release = table.internal("release");
    this.dbsize = table.find("dbsize");
  }

  private ClusterClient cluster() {
    return loop.clusterClient();
  }

  /** Takes one as soon as all groups answer: no keys are held while one of them cannot. */
  public void take(Receiver receiver) {
    Backup backup = new Backup(receiver);
    int[] groups = cluster().table().groups();
    TreeSet<Integer> silent = new TreeSet<>();
    for (int group : groups) {
      silent.add(group);
    }
    for (int group : groups) {
      Args none = new Args();
      none.reset(new byte[0]);
      Answer answer =
          new Answer() {
            @Override
            void replied(byte[] reply) {
              if (silent.remove(group) && silent.isEmpty()) {
                backup.begin();
              }
            }

            @Override
            void failed(String error) {
              if (silent.contains(group)) {
                silent.clear();
                receiver.failed("CLUSTERDOWN no backup without group " + group + ": " + error);
              }
            }
          };
      GroupLink link = cluster().link(group);
      if (link == null || !link.add(dbsize.id(), 0, false, own, none, answer, loop.now())) {
        answer.onError(Failure.of("it has too much to do"));
      }
    }
  }

  /** What a group answers; that slots have moved is an answer, too. */
  private abstract static class Answer implements ReplySink {
    abstract void replied(byte[] reply);

    abstract void failed(String error);

    @Override
    public final void onReply(byte[] from, int offset, int length) {
      replied(Arrays.copyOfRange(from, offset, offset + length));
    }

    @Override
    public final void onError(Failure failure) {
      failed(failure.text());
    }

    @Override
    public final void onMoved() {
      replied(Refusal.MOVED.reply());
    }
  }

  private final class Backup {
    private final Receiver receiver;
    private int attempts;

    /** Whether the groups are asked one after the other, so that all of them may wait. */
    private boolean inOrder;

    Backup(Receiver receiver) {
      this.receiver = receiver;
    }

    void begin() {
      attempts++;
      new Attempt(this, cluster().table().groups()).begin();
    }
  }

  private final class Attempt {
    private final Backup of;
    private final int[] groups;
    private final List<Integer> all = new ArrayList<>();
    private final long number = endings.open();
    private final long begun = loop.clockNow();
    private final long epoch = cluster().table().slotsEpoch();

    /** Those that were asked for their keys. */
    private final List<Integer> asked = new ArrayList<>();

    /** Those whose answer is awaited now. */
    private final TreeSet<Integer> open = new TreeSet<>();

    private final TreeMap<Integer, BackupPart> parts = new TreeMap<>();
    private boolean over;

    Attempt(Backup of, int[] groups) {
      this.of = of;
      this.groups = groups;
      for (int group : groups) {
        all.add(group);
        open.add(group);
      }
    }

    void begin() {
      after(
          HOLD_NANOS,
          () -> again("BUSY no backup: groups " + open + " did not answer in time", PAUSE_NANOS));
      do {
        hold(groups[asked.size()]);
      } while (!of.inOrder && !over && asked.size() < groups.length);
    }

    private void after(long nanos, Runnable then) {
      loop.later(
          nanos,
          () -> {
            if (!over) {
              then.run();
            }
          });
    }

    /** Asks a group for all its keys. */
    private void hold(int group) {
      if (cluster().table().slotsEpoch() != epoch) {
        again(MOVING, PAUSE_NANOS); // perhaps to a group that is not asked
        return;
      }
      asked.add(group);
      boolean waits = of.inOrder || asked.size() == groups.length;
      int flags = PartHeader.HOLDS | PartHeader.ALL_KEYS | (waits ? PartHeader.WAITS : 0);
      GroupLink link = cluster().link(group);
      long known = link == null ? 0 : link.knownIndex();
      PartHeader header = new PartHeader(flags, endings.self(), number, known, 0, 0, all);
      byte[] encoded = header.encode();
      Args args = new Args();
      args.reset(Arrays.copyOf(encoded, encoded.length + 1));
      args.array()[encoded.length] = '0'; // keys
      args.add(0, encoded.length);
      args.add(encoded.length, 1);
      send(
          compound.part(),
          group,
          args,
          new Answer() {
            @Override
            void replied(byte[] reply) {
              held(group, reply);
            }

            @Override
            void failed(String error) {
              again(error, PAUSE_NANOS);
            }
          });
    }

    private void send(CommandSpec spec, int group, Args args, Answer answer) {
      GroupLink link = cluster().link(group);
      if (link == null || !link.add(spec.id(), 0, true, own, args, answer, loop.now())) {
        answer.onError(Failure.of("BUSY no backup: group " + group + " has too much to do"));
      }
    }

    private void held(int group, byte[] reply) {
      if (over) {
        return;
      }
      Refusal refusal = Refusal.of(reply, 0, reply.length);
      if (refusal == Refusal.LOCKED && !of.inOrder) {
        of.inOrder = true;
        of.attempts--;
        again("", 0);
      } else if (refusal != null || ReplyScan.isError(reply, 0)) {
        String why = refusal == null ? new String(reply, StandardCharsets.UTF_8).strip() : "";
        again("BUSY no backup: group " + group + " does not give its keys " + why, PAUSE_NANOS);
      } else {
        open.remove(group);
        if (open.isEmpty()) {
          open.addAll(all);
          all.forEach(this::take);
        } else if (of.inOrder) {
          hold(groups[asked.size()]);
        }
      }
    }

    /** All keys of all groups are held: a group's leader takes its snapshot. */
    private void take(int group) {
      if (over) {
        return;
      }
      cluster()
          .askForBackup(
              cluster().leader(group),
              group,
              endings.self(),
              number,
              BackupRequest.Kind.TAKE,
              0,
              reply -> taken(group, reply));
    }

    private void taken(int group, BackupReply reply) {
      if (over || !open.contains(group)) {
        return;
      }
      switch (reply.status()) {
        case DONE -> {
          parts.put(group, MessageCodec.decode(BackupPart.class, reply.bytes()));
          open.remove(group);
          if (open.isEmpty()) {
            open.addAll(all);
            all.forEach(this::release);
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
      send(
          release,
          group,
          endings.name(number),
          new Answer() {
            @Override
            void replied(byte[] reply) {
              released(group, reply[0] == ':' && reply[1] == '1');
            }

            @Override
            void failed(String error) {
              released(group, false);
            }
          });
    }

    private void released(int group, boolean hadHeld) {
      if (over) {
        return;
      }
      open.remove(group);
      if (!hadHeld) {
        again("BUSY no backup: group " + group + " did not hold its keys for long enough", 0);
      } else if (open.isEmpty()) {
        List<BackupPart> whole = withSlots(List.copyOf(parts.values()));
        if (whole == null) {
          again(MOVING, PAUSE_NANOS);
        } else {
          over = true;
          endings.abort(number, asked);
          long heldNanos = loop.clockNow() - begun;
          of.receiver.taken(new Cut(endings.self(), number, heldNanos, whole));
        }
      }
    }

    private void again(String why, long pause) {
      if (over) {
        return;
      }
      stop();
      if (of.attempts >= ATTEMPTS) {
        of.receiver.failed(why);
      } else {
        loop.later(pause, of::begin);
      }
    }

    /** Lets go of everything. */
    private void stop() {
      over = true;
      endings.abort(number, asked);
      for (BackupPart part : parts.values()) {
        end(endings.self(), number, part.group(), part.node());
      }
    }
  }

  /** A node may forget its snapshot. */
  public void end(long backupLoop, long number, int group, int node) {
    BackupRequest.Kind end = BackupRequest.Kind.END;
    cluster().askForBackup(node, group, backupLoop, number, end, 0, reply -> {});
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
