package io.pontoon.router.scatter;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.command.wire.Signal;
import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.Submitter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.HeldReplies;
import io.pontoon.router.cluster.reply.ReplyComposer;
import io.pontoon.router.cluster.reply.ReplyConsumer;
import io.pontoon.router.cluster.reply.ReplySink;
import io.pontoon.router.cluster.reply.Timing;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Splits commands over groups and combines the replies. The parts are not atomic: each group
 * executes its own when it arrives.
 */
public final class FanOut {
  static final String MIGRATING = "TRYAGAIN slots are migrating; not executed";

  private static final int RANDOM_TRIES = 3;

  /** Each round of a SCAN asks for this many times the ranges of the one before. */
  private static final int WIDENING = 8;

  /**
   * Attempts at an exact count while slots are moving; after these an approximate one is returned.
   */
  private static final int EXACT_TRIES = 100;

  private static final int TRIES_MAX = 400;

  private final CommandSpec dbsize;
  private final CommandSpec scan;
  private final CommandSpec gather;
  private final CommandSpec compute;
  private final CommandSpec keyspace;
  private final Randomness randomness;
  private final KeyCursor cursor = new KeyCursor();
  private final Args part = new Args();
  private final RespWriter writer = new RespWriter(512);

  public FanOut(CommandTable table, Randomness randomness) {
    byte[] name = "dbsize".getBytes(StandardCharsets.US_ASCII);
    this.dbsize = table.find(name, 0, name.length);
    this.scan = table.find("scan");
    this.gather = table.internal("gather");
    this.compute = table.internal("compute");
    this.keyspace = table.internal("keyspace");
    this.randomness = randomness;
  }

  /**
   * A command whose keys lie in several groups, split by key: each part has some of the keys, with
   * what belongs to them. Or the values are gathered, and one group computes the reply.
   */
  public void split(CommandSpec spec, Args args, Submitter submitter, ReplySink sink) {
    if (spec.combine() == CommandSpec.Combine.GATHER) {
      gather(spec, args.copy(), submitter, sink);
      return;
    }
    KeySplit split = new KeySplit(spec, args, submitter.clusterClient().table());
    ScatterGather parts = new ScatterGather().composedFor(sink.consumer());
    for (int i = 0; i < split.parts(); i++) {
      parts.send(submitter, split.group(i), spec, split.argsOf(i), 0);
    }
    parts.gather(replies -> finish(spec, replies, split.partOfKey(), sink), sink::onError);
  }

  /**
   * As {@link #split}. If the values of a read are too large to gather, {@code locking} executes
   * the read as a transaction, which copies them in pieces.
   */
  public void split(
      CommandSpec spec, Args args, Submitter submitter, ReplySink sink, Consumer<Args> locking) {
    if (spec.combine() != CommandSpec.Combine.GATHER) {
      split(spec, args, submitter, sink);
      return;
    }
    Args own = args.copy();
    submitter.readsAgain();
    gather(spec, own, submitter, new UnlessTooLarge(sink, () -> locking.accept(own)));
  }

  private record UnlessTooLarge(ReplySink sink, Runnable instead) implements ReplySink {
    @Override
    public ReplyConsumer consumer() {
      return sink.consumer();
    }

    @Override
    public Timing timing() {
      return sink.timing();
    }

    @Override
    public void onReply(byte[] from, int offset, int length) {
      sink.onReply(from, offset, length);
    }

    @Override
    public void onError(Failure failure) {
      if (failure.is(Failure.Kind.TOO_LARGE)) {
        instead.run();
      } else {
        sink.onError(failure);
      }
    }

    @Override
    public void onMoved() {
      sink.onMoved();
    }
  }

  /** Has one group compute a read whose keys lie in several; {@code args} are kept. */
  private void gather(CommandSpec spec, Args args, Submitter submitter, ReplySink sink) {
    ClusterClient client = submitter.clusterClient();
    int flags = submitter.resp3() ? CommandCodec.RESP3 : 0;
    int group = 0;
    Args keys = new Args();
    keys.reset(args.array());
    for (cursor.reset(spec, args); cursor.next(); ) {
      group = client.table().groupOf(cursor);
      keys.add(args.offset(cursor.index()), args.length(cursor.index()));
    }
    int computing = group;
    ReplySink gathered =
        new ReplySink() {
          @Override
          public void onReply(byte[] from, int offset, int length) {
            if (ReplyScan.isError(from, offset)) {
              onError(Failure.ofReply(from, offset));
              return;
            }
            Args all = withValues(spec, args, from, offset, length);
            if (all == null) {
              sink.onError(Failure.of(Signal.TooLarge.VALUES));
              return;
            }
            ReplySink computed = new Computed(client.large(), all.array().length, sink);
            if (!client.compute(
                computing, compute, flags, all, submitter.timing().timed(computed))) {
              computed.onError(Failure.busy(computing));
            }
          }

          @Override
          public void onError(Failure failure) {
            sink.onError(failure);
          }
        };
    split(gather, keys, submitter, gathered);
  }

  /** The command with the values of an array reply; null when that is too much. */
  private static Args withValues(CommandSpec spec, Args args, byte[] from, int offset, int length) {
    if ((long) CommandCodec.sizeBound(args) + length > GatheredCommand.BYTES_MAX) {
      return null;
    }
    Args all = GatheredCommand.begin(spec, args, length);
    int begin = all.array().length - length;
    System.arraycopy(from, offset, all.array(), begin, length);
    for (int at = ReplyScan.afterLine(all.array(), begin); at < all.array().length; ) {
      int value = ReplyScan.afterLine(all.array(), at);
      at = ReplyScan.after(all.array(), at);
      all.add(value, at - 2 - value);
    }
    return all;
  }

  /** Sends the same command to these groups; {@code again} runs if slots have moved. */
  private static ScatterGather toEach(
      int[] groups, CommandSpec spec, Args args, int flags, Submitter submitter, Runnable again) {
    ScatterGather parts =
        new ScatterGather().restartWhenMoved(() -> submitter.clusterClient().later(again));
    for (int group : groups) {
      parts.send(submitter, group, spec, args, flags);
    }
    return parts;
  }

  /**
   * A command that every group executes. All groups must agree on the owners of the slots: one
   * whose slot has just moved does not execute its part, and then all parts are sent again.
   */
  public void every(CommandSpec spec, Args args, Submitter submitter, ReplySink sink) {
    int version = submitter.clusterClient().table().map().effectiveVersion();
    if (spec.has(Trait.LISTS_KEYS)
        && version >= ClusterVersion.SLOT_SCANS
        && submitter.clusterClient().table().groups().length > 1) {
      submitter.readsAgain();
      new KeyListing(scan, args.bytes(0), submitter, sink).ask();
    } else {
      every(spec, args.copy(), submitter, sink, 1);
    }
  }

  private void every(CommandSpec spec, Args args, Submitter submitter, ReplySink sink, int tries) {
    if (tries > TRIES_MAX) {
      sink.onError(
          Failure.of(
              spec.isWrite()
                  ? "INDETERMINATE slots are migrating; the command may be executed in part"
                  : MIGRATING));
      return;
    }
    int[] groups = submitter.groups();
    if (groups.length == 0) {
      nowhere(spec, sink);
      return;
    }
    int flags = !spec.isWrite() && tries > EXACT_TRIES ? CommandCodec.ROUGHLY : 0;
    toEach(
            groups,
            spec,
            args,
            flags,
            submitter,
            () -> every(spec, args, submitter, sink, tries + 1))
        .gather(replies -> finish(spec, replies, null, sink), sink::onError);
  }

  /** Replies to a command for which there is no group. */
  private void nowhere(CommandSpec spec, ReplySink sink) {
    writer.truncate(0);
    switch (spec.combine()) {
      case SUM -> writer.integer(0);
      case ALL_OK -> writer.ok();
      case CONCATENATE, BY_KEY_ORDER -> writer.array(0);
      case NONE, GATHER -> writer.nil();
    }
    answer(sink);
  }

  private void finish(CommandSpec spec, byte[][] replies, int[] groupOfKey, ReplySink sink) {
    writer.truncate(0);
    List<ReplyRange> ranges = new ArrayList<>(replies.length);
    for (byte[] reply : replies) {
      ranges.add(ReplyRange.of(reply));
    }
    ReplyComposer whole = new ReplyComposer(writer);
    CombinedReply.write(spec, ranges, groupOfKey, whole);
    whole.sendTo(sink);
  }

  private void answer(ReplySink sink) {
    byte[] reply = writer.take();
    sink.onReply(reply, 0, reply.length);
  }

  /** SCAN: asks one group, and more of them in each round while the page has room. */
  public void scan(Args args, Submitter submitter, ReplySink sink) {
    submitter.readsAgain();
    scan(args.copy(), submitter, sink, 1);
  }

  private void scan(Args args, Submitter submitter, ReplySink sink, int tries) {
    int[] groups = submitter.groups();
    if (groups.length == 0) {
      sink.onReply("*2\r\n$1\r\n0\r\n*0\r\n".getBytes(StandardCharsets.US_ASCII), 0, 15);
      return;
    }
    ClusterClient client = submitter.clusterClient();
    ScanCall call = ScanCall.of(args, client.table(), groups);
    if (call == null) {
      sink.onError(Failure.of("ERR invalid cursor"));
      return;
    }
    HeldReplies account = HeldReplies.forParts(submitter.large(), sink.consumer());
    ReplySink counted = account.releasedAfter(sink);
    Runnable again =
        () -> {
          account.release();
          client.later(() -> scan(args, submitter, sink, tries + 1));
        };
    Runnable done =
        () -> {
          if (call.isStalled() && tries < TRIES_MAX) {
            client.mapIsStale();
            again.run();
          } else {
            writer.truncate(0);
            ReplyComposer page = new ReplyComposer(writer);
            call.write(page);
            page.sendTo(counted);
          }
        };
    scanRound(call, 1, submitter, account, again, done, counted);
  }

  private void scanRound(
      ScanCall call,
      int width,
      Submitter submitter,
      HeldReplies account,
      Runnable again,
      Runnable done,
      ReplySink sink) {
    ScatterGather parts = new ScatterGather().countedIn(account).restartWhenMoved(again);
    for (ScanCall.Request request : call.next(width)) {
      parts.send(submitter, request.group(), scan, request.args(), 0);
    }
    parts.gather(
        replies -> {
          if (call.take(Arrays.asList(replies))) {
            int wider = Math.min(width * WIDENING, Slots.COUNT);
            scanRound(call, wider, submitter, account, again, done, sink);
          } else {
            done.run();
          }
        },
        sink::onError);
  }

  /** RANDOMKEY: picks a group at random, weighted by its number of keys, and asks it for a key. */
  public void randomKey(CommandSpec spec, Submitter submitter, ReplySink sink) {
    randomKey(spec, submitter, sink, RANDOM_TRIES);
  }

  private void randomKey(CommandSpec spec, Submitter submitter, ReplySink sink, int tries) {
    int[] groups = submitter.groups();
    if (groups.length == 0) {
      nowhere(spec, sink);
      return;
    }
    part.reset(new byte[0]);
    toEach(
            groups,
            dbsize,
            part,
            CommandCodec.ROUGHLY,
            submitter,
            () -> randomKey(spec, submitter, sink, tries))
        .gather(sizes -> drawn(spec, submitter, sink, tries, groups, sizes), sink::onError);
  }

  private void drawn(
      CommandSpec spec,
      Submitter submitter,
      ReplySink sink,
      int tries,
      int[] groups,
      byte[][] sizes) {
    long keys = 0;
    for (byte[] size : sizes) {
      keys += ReplyScan.number(size, 0);
    }
    long pick = keys == 0 ? 0 : Long.remainderUnsigned(randomness.nextLong(), keys);
    int index = 0;
    for (long size = ReplyScan.number(sizes[0], 0);
        index < groups.length - 1 && pick >= size;
        size = ReplyScan.number(sizes[index], 0)) {
      pick -= size;
      index++;
    }
    boolean again = keys > 0 && tries > 1;
    part.reset(new byte[0]);
    toEach(
            new int[] {groups[index]},
            spec,
            part,
            0,
            submitter,
            () -> randomKey(spec, submitter, sink, tries))
        .gather(
            replies -> {
              if (again && ReplyScan.isNil(replies[0], 0)) {
                // Its keys have expired or were deleted meanwhile.
                randomKey(spec, submitter, sink, tries - 1);
              } else {
                sink.onReply(replies[0], 0, replies[0].length);
              }
            },
            sink::onError);
  }

  /**
   * Passes to {@code then} of each numbered database how many keys all groups have, and how many of
   * them expire: two numbers for each. From cluster version 9 on, the numbers of hashes with
   * expiring fields follow. Null when a group did not reply.
   */
  public void keyspace(Submitter submitter, Consumer<long[]> then) {
    part.reset(new byte[0]);
    boolean known =
        submitter.clusterClient().table().map().effectiveVersion() >= keyspace.clusterVersion();
    boolean countsHashes =
        submitter.clusterClient().table().map().effectiveVersion() >= ClusterVersion.REDIS_8;
    every(
        known ? keyspace : dbsize,
        countsHashes ? Args.of(List.of(new byte[0])) : part,
        submitter,
        new ReplySink() {
          @Override
          public void onReply(byte[] from, int offset, int length) {
            then.accept(
                sums(Arrays.copyOfRange(from, offset, offset + length), countsHashes ? 3 : 2));
          }

          @Override
          public void onError(Failure failure) {
            then.accept(null);
          }
        });
  }

  /** The numbers of all groups, one group's after the other's, added up; or one number. */
  private static long[] sums(byte[] reply, int ofDatabase) {
    long[] sums = new long[ofDatabase * Database.COUNT];
    if (reply[0] == ':') {
      sums[0] = ReplyScan.number(reply, 0);
      return sums;
    }
    long numbers = ReplyScan.number(reply, 0);
    int at = ReplyScan.afterLine(reply, 0);
    for (int i = 0; i < numbers; i++) {
      sums[i % sums.length] += ReplyScan.number(reply, at);
      at = ReplyScan.afterLine(reply, at);
    }
    return sums;
  }
}
