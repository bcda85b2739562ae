package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.memory.KeyHash;
import io.pontoon.node.transaction.Transactions;

/**
 * One command being carried out: where, with what, when. One instance serves all commands of a
 * replica, one after another, so that a command allocates nothing by itself.
 *
 * <p>Not thread-safe: owned by the lane of its shard.
 */
public final class Execution {
  /** In place of an entry: the key holds another type, and the error is the reply. */
  public static final long WRONG_TYPE = -1;

  private static final int PASS_SPEEDUP = 16;

  /** Visiting an element takes about as long as executing so many bytes of a command. */
  private static final int ELEMENT_BYTES = 8;

  /** Whether a plain read may stop early, and have its router send it again. */
  public enum Slicing {
    NONE,
    FIRST,
    LATER
  }

  public final Keyspace keyspace;
  public final RespWriter reply;
  public final Args args = new Args();
  public final Limits limits;
  public final Watches watches;
  public final BlockedCommands blocked;
  public final Transactions transactions;
  public final ArgumentParser parser;
  public final ReplyBuilder result;
  public final KeyChanges changes;
  public final ScriptState script;
  public final BlockingState blocking = new BlockingState(args);
  public final Scratch scratch = new Scratch();

  /** What subscribers and clients with caches will be told. */
  public EventBuffer events = new EventBuffer();

  /** Is told of this command if it is one that another holds or calls. */
  private CallTimer timer = CallTimer.NONE;

  private CallTimer innerTimer = CallTimer.NONE;

  /** The entry's stamp (or the leader's clock for a read), ms since 1970. */
  public long now;

  /** How far Unix time is ahead of {@link #now}, ms. */
  private long unixAhead;

  /** The numbered database that the client has selected. */
  private int database;

  /** Chance, for commands that pick. */
  public long seed;

  private CommandSpec spec;
  private KeyCounts counts = new KeyCounts();

  /** Whether the command only reads. */
  private boolean reads;

  /** Null but for a command that is carried out on values from several groups. */
  private FetchedKeys fetched;

  /** Elements counted by {@link #mayLookAt}. */
  private long lookedAt;

  /** The highest count that a command with a reply of this replica's own has reached. */
  private long ownLookedAt;

  private BatchOutcomes outcomes = BatchOutcomes.NONE;
  private GroupSettings settings;
  private LargeCommand large;
  private Work work = new Work();
  private CallRecorder recorder;
  private Execution nested;
  private boolean isNested;

  /** Null unless the command is tried as part of a transaction. */
  private Trial trial;

  private Slicing slicing = Slicing.NONE;

  /** {@code reply}: the replica empties it between commands or batches, before it holds 1 GiB. */
  public Execution(
      Keyspace keyspace,
      RespWriter reply,
      Limits limits,
      Watches watches,
      BlockedCommands blocked,
      Transactions transactions) {
    this.keyspace = keyspace;
    this.reply = reply;
    this.limits = limits;
    this.watches = watches;
    this.blocked = blocked;
    this.transactions = transactions;
    this.settings = new GroupSettings(keyspace);
    this.parser = new ArgumentParser(args, reply);
    this.result =
        new ReplyBuilder(
            reply,
            keyspace,
            args,
            limits,
            scratch,
            transactions::isStrict,
            this::hasConstantCharges);
    this.changes = new KeyChanges(this);
    this.script = new ScriptState(this);
  }

  /** To be filled with the command's arguments before {@link CommandRunner#run}. */
  public Args args() {
    return args;
  }

  /**
   * Says which command comes.
   *
   * @param now the entry's stamp in ms since 1970; for a read the leader's clock, never less than
   *     the last stamp applied
   * @param seed chance from the entry; the caller mixes in the command's position, else all
   *     commands of an entry pick alike
   */
  public void begin(CommandSpec spec, long now, long seed) {
    this.spec = spec;
    this.reads = spec.has(CommandSpec.Flag.READONLY);
    keyspace.verifiesCounts(reads || settings.followsVersion10());
    reset(now, seed, reply.length());
  }

  /**
   * As {@link #begin}, for a command that is refused without being executed. Entries before cluster
   * version 8 leave the previous command's state, which affects what the refusal counts for.
   */
  public void beginRefused(CommandSpec refused, long now, long seed) {
    if (transactions.isStrict()) {
      begin(refused, now, seed);
    }
  }

  /**
   * Before blocked commands are woken by the current command. Entries before cluster version 9
   * leave that command's state to them.
   */
  public void beginWaking() {
    if (hasConstantCharges()) {
      reply.truncate(0);
      reset(now, seed, 0);
    }
  }

  /**
   * Gives a command that has waited under this ID its own seed; call it after {@link #begin}.
   * Commands that resume together would otherwise make the same random choices.
   */
  public void reseedAfterWait(long id) {
    if (settings.entryVersion() >= ClusterVersion.DISTINCT_SEEDS) {
      seed = derivedSeed(id);
    }
  }

  /** Returns a seed that is independent of the command's, and of those for other numbers. */
  public long derivedSeed(long number) {
    return KeyHash.mix(seed ^ KeyHash.mix(~number));
  }

  /** Returns the random number for one of several picks of this command, which may repeat. */
  public long random(long pick) {
    return settings.followsVersion10() ? derivedSeed(pick) : seed + pick * 0x9e3779b97f4a7c15L;
  }

  /** See {@link GroupSettings#hasConstantCharges}. */
  public boolean hasConstantCharges() {
    return settings.hasConstantCharges();
  }

  /** Sets time and random seed for work that is no command: expiry, commits, waking commands. */
  public void at(long now, long seed) {
    beginBatch();
    keyspace.verifiesCounts(settings.followsVersion10());
    reset(now, seed, 0);
  }

  /** Clears what the previous command has left, which may have been a read of this replica only. */
  private void reset(long now, long seed, int replyStart) {
    this.now = now;
    this.seed = seed;
    lookedAt = 0;
    ownLookedAt = 0;
    keyspace.clock(now);
    transactions.locks().at(now);
    result.reset(replyStart);
    changes.reset();
    blocking.reset();
    script.reset();
  }

  /** Sets the group's settings, in the place of the defaults; before the first command. */
  public void settings(GroupSettings ofGroup) {
    settings = ofGroup;
  }

  public GroupSettings settings() {
    return settings;
  }

  /** Sets where uploaded commands come from; before the first command. */
  public void large(LargeCommand ofGroup) {
    large = ofGroup;
    result.beforeLongWork(ofGroup::announce);
  }

  public LargeCommand large() {
    if (large == null) {
      large = new LargeCommand(CommandTable.standard(), new Uploads());
    }
    return large;
  }

  /** See {@link LargeCommand#announce}. */
  public void announce(long bytes) {
    if (large != null) {
      large.announce(bytes);
    }
  }

  /**
   * As {@link #announce}, for a command that passes once over so many bytes of strings: that is
   * much quicker than executing a command of this size.
   */
  public void announcePass(long bytes) {
    announce(bytes / PASS_SPEEDUP);
  }

  /** As {@link #announce}, for a command that visits so many elements or keys. */
  public void announceElements(long count) {
    announce(count * ELEMENT_BYTES);
  }

  /** Whether the current command, or the one that holds it, came in pieces. */
  public boolean isUploaded() {
    return large != null && large.holds(args);
  }

  /** Whether argument {@code i} was left in its upload, see {@link LargeCommand#store}. */
  boolean isUploaded(int i) {
    return large != null && large.isValue(args, i);
  }

  /** Drops the last command's arguments, which would keep their whole entry or batch alive. */
  public void forgetArguments() {
    args.forget();
    blocking.reset();
    if (nested != null) {
      nested.forgetArguments();
    }
  }

  /** By how many bytes the scratch buffers have grown. */
  public long scratchBytes() {
    return scratch.grownBytes() + (nested == null ? 0 : nested.scratchBytes());
  }

  /** Drops all references to a large array of arguments. */
  void forgetArguments(byte[] array) {
    if (args.array() == array) {
      args.forget();
    }
    if (nested != null) {
      nested.forgetArguments(array);
    }
  }

  /**
   * Whether options that came with cluster version 6 are accepted. In older log entries they stay
   * errors. A read on its own changes nothing, so it always accepts them.
   */
  public boolean acceptsNewOptions() {
    return settings.extendedCommands() || reads && !isNested;
  }

  /** Whether some router is told of changed keys. */
  public boolean isFollowed() {
    return !events.mailboxes().forEvents().isEmpty()
        || !events.mailboxes().forInvalidations().isEmpty();
  }

  /** Sets where events go; before the first command. */
  public void events(EventBuffer buffer) {
    events = buffer;
  }

  /** Sets who times the commands that this one holds or calls; before the first command. */
  public void timeInnerCommands(CallTimer with) {
    innerTimer = with;
  }

  /** Its commands are timed as calls of {@code outer}. */
  public void timeWithin(Execution outer) {
    timer = outer.innerTimer;
    innerTimer = timer;
  }

  /** Sets who is shown the calls and their changes; before the first command. */
  public void recordWith(CallRecorder with) {
    recorder = with;
  }

  /** Null in a node. */
  public CallRecorder recorder() {
    return recorder;
  }

  public CallTimer timer() {
    return timer;
  }

  /** Whether an error begins at this offset of the reply. */
  public boolean hasErrorAt(int offset) {
    return offset < reply.length() && reply.array()[offset] == '-';
  }

  /** Sets who knows what became of batches. */
  public void outcomes(BatchOutcomes known) {
    outcomes = known;
  }

  public BatchOutcomes outcomes() {
    return outcomes;
  }

  /** For the commands that this one holds: they write to the same reply. */
  public Execution nested() {
    if (nested == null) {
      nested = new Execution(keyspace, reply, limits, watches, blocked, transactions);
      nested.isNested = true;
      nested.timeWithin(this);
      nested.counts = counts;
      nested.work = work;
      nested.events = events;
      nested.recorder = recorder;
      nested.fetched = fetched;
      nested.settings = settings;
      if (large != null) {
        nested.large(large);
      }
    }
    return nested;
  }

  /** As {@link #begin}, for command number {@code place} of those that {@code outer} holds. */
  public void beginWithin(Execution outer, CommandSpec held, int place) {
    long own =
        settings.followsVersion10()
            ? outer.derivedSeed(place)
            : outer.seed + place * 0xd1342543de82ef95L;
    begin(held, outer.now, own);
    unixAhead = outer.unixAhead;
    lookedAt = outer.lookedAt;
    ownLookedAt = outer.ownLookedAt;
    changes.beginWithin(outer.changes);
    result.beginWithin(outer.result);
  }

  /**
   * As {@link #begin}, for a command that a script calls. Its reply goes to the script and is not
   * kept, so it may be as long as that of a read.
   */
  public void beginCall(Execution outer, CommandSpec called, long time, long chance) {
    begin(called, time, chance);
    script.beginCall();
    unixAhead = outer.unixAhead;
    changes.beginWithin(outer.changes);
  }

  /** A command that a script has called is done. Returns how many elements all have looked at. */
  public long endCall(Execution inner) {
    changes.endWithin(inner.changes);
    lookedAt += inner.lookedAt;
    return lookedAt;
  }

  /** Elements that the current command, and those before it within the same one, have looked at. */
  public long lookedAt() {
    return lookedAt;
  }

  /** Sets {@link #lookedAt} for a script whose reads were not repeated here. */
  public void lookedAt(long elements) {
    lookedAt = elements;
  }

  /** The commands of one batch follow. */
  public void beginBatch() {
    script.beginBatch();
  }

  /** Whether another command holds or calls the current one. */
  boolean isNested() {
    return isNested;
  }

  /** Whether the current command only reads. */
  boolean isRead() {
    return reads;
  }

  /** A command that this one holds is done. */
  public void endWithin(Execution inner) {
    result.endWithin(inner.result);
    changes.endWithin(inner.changes);
    if (inner.result.isAlike() || !hasConstantCharges()) {
      lookedAt = inner.lookedAt;
    } else {
      ownLookedAt = Math.max(ownLookedAt, inner.lookedAt);
    }
  }

  /**
   * Lets the current command share its limit of elements with the earlier ones in its transaction
   * whose work differs between replicas. It must then mark its reply with {@link
   * ReplyBuilder#repliedAtRandom}.
   */
  public void includeOwnWork() {
    lookedAt = Math.max(lookedAt, ownLookedAt);
  }

  /**
   * Says how far Unix time is ahead of the log's, ms, for the commands that come: keys expire by
   * the log's time, users speak of Unix time.
   */
  public void unixAhead(long millis) {
    unixAhead = millis;
    keyspace.expiry().unixAhead(millis);
  }

  /** The log's time at a Unix time that is not negative. */
  public long fromUnix(long unix) {
    return unixAhead < 0 && unix > Long.MAX_VALUE + unixAhead
        ? Long.MAX_VALUE
        : Math.max(0, unix - unixAhead);
  }

  /** The Unix time at a time of the log. */
  public long toUnix(long time) {
    return time + unixAhead;
  }

  /** The log's time when Unix time began. */
  public long unixBegan() {
    return -unixAhead;
  }

  public CommandSpec spec() {
    return spec;
  }

  /** Before {@link #begin}: the numbered database that the client has selected. */
  public void database(int selected) {
    database = selected;
  }

  public int database() {
    return database;
  }

  /** The command is carried out on these values from several groups. */
  public void on(FetchedKeys values) {
    fetched = values;
  }

  /** Whether keys may be looked for that the command does not name, wherever they are. */
  public boolean mayFindOthers() {
    return fetched != null || script.reachesAllKeys();
  }

  /** The entry of a key that no argument names, or {@link Keyspace#ABSENT}. */
  public long findOther(byte[] key) {
    if (fetched != null) {
      fetched.looksAt(key);
    }
    return keyspace.find(key, 0, key.length, now);
  }

  /** How far Unix time is ahead of the log's, ms. */
  public long unixAhead() {
    return unixAhead;
  }

  /**
   * After {@link #begin}: carries out what was tried before, by the time and chance and with the
   * room that it had then.
   */
  public void asTried(long time, long chance, long ahead, int room) {
    now = time;
    seed = chance;
    unixAhead(ahead);
    result.restoreRoom(room);
    keyspace.clock(time);
  }

  /** The entry of the key that argument {@code i} names, or {@link Keyspace#ABSENT}. */
  public long find(int i) {
    long entry = keyspace.find(args.array(), args.offset(i), args.length(i), now);
    // Routers read hidden keys in the background, which must not distort the clients' hit rate.
    if (reads && Database.of(args.array(), args.offset(i), args.length(i)) != Database.SESSIONS) {
      counts.looked(entry != Keyspace.ABSENT);
    }
    return entry;
  }

  public Work work() {
    return work;
  }

  /** Counts work that neither the command's arguments nor the bytes that it touches show. */
  public void spend(long steps) {
    keyspace.effort().spend(steps);
  }

  /** Sets the trial to which the next commands belong; null ends it. */
  public void trial(Trial current) {
    trial = current;
  }

  /**
   * Whether a change of the key in this argument would be undone before anything reads it. The
   * command may then omit the change, provided that the change could not have failed.
   */
  public boolean isDiscarded(int key) {
    return trial != null && settings.followsVersion10() && trial.isLastUse(args, key);
  }

  /** Whether the command is no write, and outside any transaction or script. */
  public boolean isReadOnItsOwn() {
    return !spec.isWrite() && !isNested;
  }

  public Slicing slicing() {
    return slicing;
  }

  /** Applies to the next command. The caller resets it before any log entry is applied. */
  public void slicing(Slicing next) {
    slicing = next;
  }

  /** What commands found, for metrics. */
  public KeyCounts counts() {
    return counts;
  }

  /** As {@link #find}, for commands that count as use of the key (OBJECT IDLETIME). */
  public long use(int i) {
    long entry = find(i);
    if (entry != Keyspace.ABSENT) {
      keyspace.use().touch(entry, now, args, i);
    }
    return entry;
  }

  /** As {@link #find}, or {@link #WRONG_TYPE} when the key holds something of another type. */
  public long find(int i, ValueType type) {
    return typed(find(i), type);
  }

  /** As {@link #use}, or {@link #WRONG_TYPE} when the key holds something of another type. */
  public long use(int i, ValueType type) {
    return typed(use(i), type);
  }

  private long typed(long entry, ValueType type) {
    if (entry == Keyspace.ABSENT || keyspace.type(entry) == type) {
      return entry;
    }
    result.fail(Errors.WRONG_TYPE);
    return WRONG_TYPE;
  }

  /**
   * Counts elements that the command is about to look at. False when they are too many: then the
   * error replaces the reply, and the caller takes back what it has begun.
   */
  public boolean mayLookAt(long more) {
    lookedAt += more;
    if (lookedAt <= limits.elementsMax()) {
      announceElements(more);
      keyspace.effort().report(Work.of(0, more));
      return true;
    }
    result.fail(
        "ERR the command has to look at more than "
            + limits.elementsMax()
            + " elements; not executed");
    return false;
  }
}
