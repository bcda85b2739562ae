package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.message.EventClass;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.node.message.EventBuffer;
import io.pontoon.node.store.Hashes;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.Numbers;
import io.pontoon.node.store.Sets;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.ValueType;
import io.pontoon.node.transaction.LockRequest;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * One command being carried out: where, with what, when. One instance serves all commands of a
 * replica, one after another, so that a command allocates nothing by itself.
 *
 * <p>Not thread-safe: owned by the lane of its shard.
 */
public final class Execution {
  private static final int SCRATCH_KEPT =
      64 << 10; // larger ones are left to the collector after use

  /** In place of an entry: the key holds another type, and the error is the reply. */
  static final long WRONG_TYPE = -1;

  private static final int FOUND_KEPT = 8 << 10;
  private static final int KEPT_ALWAYS = 128;

  /** What an empty string takes in a reply. */
  private static final int ELEMENT_LEAST = 6;

  final Keyspace keyspace;
  final RespWriter reply;
  final Args args = new Args();
  final Limits limits;
  final Watches watches;
  final BlockedCommands blocked;
  final Transactions transactions;

  /** What subscribers and clients with caches will be told. */
  EventBuffer events = new EventBuffer();

  /** Finds the current command's keyspace events; null when nobody wants them. */
  KeyspaceEvents observer;

  /** The entry's stamp (or the leader's clock for a read), ms since 1970. */
  long now;

  /** How far Unix time is ahead of {@link #now}, ms. */
  private long unixAhead;

  /** The numbered database that the client has selected. */
  private int database;

  /** Chance, for commands that pick. */
  long seed;

  /** What the last {@link #integer} read. */
  long number;

  private CommandSpec spec;
  private KeyCounts counts = new KeyCounts();

  /** Whether the command only reads. */
  private boolean reads;

  private int replyStart;
  private int keepMax;
  private long replyMax;
  private int ownBytes;

  /** On another replica the reply may hold the same in another order. */
  private boolean inAnyOrder;

  /** Any key may have changed since {@link #takeAllChanged}. */
  private boolean allChanged;

  /** Null but for a command that is carried out on values from several groups. */
  private FetchedKeys fetched;

  /** Elements counted by {@link #mayLookAt}. */
  private long lookedAt;

  private boolean foundNothing;

  /** What is done will be undone: nobody is told of it. */
  private boolean trial;

  private Args waitsAs;
  private long timeoutMillis;

  /** For a command that has waited: the key that has changed. */
  private ByteBuffer wokenBy;

  private BatchOutcomes outcomes = BatchOutcomes.NONE;
  private GroupSettings settings;
  private Execution nested;
  private ScriptSources sources = new ScriptSources();
  private ScriptClock scriptClock = new ScriptClock();
  private boolean overMemory;
  private boolean calledByScript;

  /** See {@link #overruns}. Those that only read count apart, since not all replicas run them. */
  private int readOverruns;

  private int writeOverruns;

  private byte[] scratch = new byte[1024];
  private long[] found = new long[64];
  private int foundCount;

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
  }

  /** To be filled with the command's arguments before {@link Commands#run}. */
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
    this.trial = false;
    this.overMemory = false;
    this.calledByScript = false;
    this.now = now;
    this.seed = seed;
    this.replyStart = reply.length();
    this.keepMax = Integer.MAX_VALUE;
    this.replyMax = limits.replyMax();
    this.ownBytes = 0;
    this.inAnyOrder = false;
    this.lookedAt = 0;
    this.foundNothing = false;
    this.waitsAs = null;
    this.wokenBy = null;
    keyspace.clock(now);
  }

  /** Sets time and chance, for {@link #removeExpired} and {@link Commands#wake}. */
  public void at(long time, long chance) {
    beginBatch();
    now = time;
    seed = chance;
    trial = false;
    lookedAt = 0;
    keyspace.clock(time);
    ownBytes = 0;
    inAnyOrder = false;
    replyStart = 0;
    keepMax = Integer.MAX_VALUE;
    replyMax = limits.replyMax();
  }

  /** Sets the group's settings, in the place of the defaults; before the first command. */
  public void settings(GroupSettings ofGroup) {
    settings = ofGroup;
  }

  GroupSettings settings() {
    return settings;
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

  /** Sets who knows what became of batches. */
  public void outcomes(BatchOutcomes known) {
    outcomes = known;
  }

  BatchOutcomes outcomes() {
    return outcomes;
  }

  /** For the commands that this one holds: they write to the same reply. */
  Execution nested() {
    if (nested == null) {
      nested = new Execution(keyspace, reply, limits, watches, blocked, transactions);
      nested.counts = counts;
      nested.events = events;
      nested.fetched = fetched;
      nested.settings = settings;
    }
    return nested;
  }

  /** As {@link #begin}, for command number {@code place} of those that {@code outer} holds. */
  void beginWithin(Execution outer, CommandSpec held, int place) {
    begin(held, outer.now, outer.seed + place * 0xd1342543de82ef95L);
    int used = outer.reply.length() - outer.replyStart - outer.ownBytes;
    unixAhead = outer.unixAhead;
    trial = outer.trial;
    keepMax = outer.keepMax == Integer.MAX_VALUE ? outer.keepMax : keepMax(outer.keepMax - used);
    replyMax = outer.replyMax - used;
    lookedAt = outer.lookedAt;
  }

  /**
   * As {@link #begin}, for a command that a script calls. Its reply goes to the script and is not
   * kept, so it may be as long as that of a read.
   */
  void beginCall(Execution outer, CommandSpec called, long time, long chance) {
    begin(called, time, chance);
    calledByScript = true;
    unixAhead = outer.unixAhead;
    trial = outer.trial;
  }

  /** A command that a script has called is done. Returns how many elements all have looked at. */
  long endCall(Execution inner) {
    allChanged |= inner.takeAllChanged();
    lookedAt += inner.lookedAt;
    return lookedAt;
  }

  /** Sets the sources of scripts that the group keeps. */
  public void sources(ScriptSources kept) {
    sources = kept;
  }

  ScriptSources sources() {
    return sources;
  }

  /** Sets the group's clock for scripts. */
  public void scriptClock(ScriptClock ofGroup) {
    scriptClock = ofGroup;
  }

  ScriptClock scriptClock() {
    return scriptClock;
  }

  /**
   * After {@link #begin}: whether the leader was short of memory. A script decides what follows.
   */
  public void overMemory(boolean isOver) {
    overMemory = isOver;
  }

  /** The commands of one batch follow. */
  public void beginBatch() {
    readOverruns = 0;
    writeOverruns = 0;
  }

  /** How many scripts before the current one have exceeded their budgets in this batch. */
  int overruns() {
    return reads ? readOverruns : writeOverruns;
  }

  /** The current script has exceeded its budget. */
  void overrun() {
    if (reads) {
      readOverruns++;
    } else {
      writeOverruns++;
    }
  }

  boolean isCalledByScript() {
    return calledByScript;
  }

  boolean isOverMemory() {
    return overMemory;
  }

  /** The command has waited for its keys, and this one has changed: no other is looked at. */
  void wokenBy(ByteBuffer key) {
    wokenBy = key;
  }

  /** Whether the command has waited. */
  boolean isWoken() {
    return wokenBy != null;
  }

  /** Whether the key that argument {@code i} names is to be looked at. */
  boolean looksAt(int i) {
    return wokenBy == null
        || wokenBy.equals(ByteBuffer.wrap(args.array(), args.offset(i), args.length(i)));
  }

  /**
   * A command that may wait has found nothing to do; its reply is that for a client that gives up.
   */
  void findNothing() {
    foundNothing = true;
  }

  boolean foundNothing() {
    return foundNothing;
  }

  /** With {@link #findNothing}: other arguments, which are to wait in the place of these. */
  void waitsAs(Args other) {
    waitsAs = other;
  }

  /** Null when the command waits as it is. */
  Args waitsAs() {
    return waitsAs;
  }

  /** A command that this one holds is done. */
  void endWithin(Execution inner) {
    ownBytes += inner.ownBytes;
    inAnyOrder |= inner.inAnyOrder;
    allChanged |= inner.takeAllChanged();
    lookedAt = inner.lookedAt;
  }

  /**
   * After {@link #begin}: the reply will be kept, and there is room for so many bytes. A command
   * that would answer with a longer value is refused; what is short always passes.
   */
  public void limitReply(int room) {
    keepMax = keepMax(room);
  }

  private static int keepMax(int room) {
    return Math.max(room, KEPT_ALWAYS);
  }

  /**
   * Says how far Unix time is ahead of the log's, ms, for the commands that come: keys expire by
   * the log's time, users speak of Unix time.
   */
  public void unixAhead(long millis) {
    unixAhead = millis;
  }

  /** The log's time at a Unix time that is not negative. */
  long fromUnix(long unix) {
    return unixAhead < 0 && unix > Long.MAX_VALUE + unixAhead
        ? Long.MAX_VALUE
        : Math.max(0, unix - unixAhead);
  }

  /** The Unix time at a time of the log. */
  long toUnix(long time) {
    return time + unixAhead;
  }

  /** The log's time when Unix time began. */
  long unixBegan() {
    return -unixAhead;
  }

  public CommandSpec spec() {
    return spec;
  }

  /** Before {@link #begin}: the numbered database that the client has selected. */
  public void database(int selected) {
    database = selected;
  }

  int database() {
    return database;
  }

  /** Bytes of the reply that tell what only this replica knows: on others there may be more. */
  public int ownBytes() {
    return ownBytes;
  }

  /** Whether the reply is the same on all replicas. */
  public boolean isAlike() {
    return ownBytes == 0 && !inAnyOrder;
  }

  /** The command is carried out on these values from several groups. */
  void on(FetchedKeys values) {
    fetched = values;
  }

  /** Whether keys may be looked for that the command does not name, wherever they are. */
  boolean mayFindOthers() {
    return fetched != null;
  }

  /** The entry of a key that no argument names, or {@link Keyspace#ABSENT}. */
  long findOther(byte[] key) {
    if (fetched != null) {
      fetched.looksAt(key);
    }
    return keyspace.find(key, 0, key.length, now);
  }

  /** From now on nobody is told of changes, until the next {@link #begin}: they will be undone. */
  void tries() {
    trial = true;
  }

  /** The room for the reply that {@link #limitReply} has left. */
  int room() {
    return keepMax;
  }

  /** How far Unix time is ahead of the log's, ms. */
  long unixAhead() {
    return unixAhead;
  }

  /**
   * After {@link #begin}: carries out what was tried before, by the time and chance and with the
   * room that it had then.
   */
  void asTried(long time, long chance, long ahead, int room) {
    now = time;
    seed = chance;
    unixAhead = ahead;
    keepMax = room;
    keyspace.clock(time);
  }

  // What argument i says.

  /**
   * Whether argument {@code i} is a whole number as Redis wants it; it is in {@link #number} then.
   * Else the error is the reply.
   */
  boolean integer(int i) {
    long parsed = Numbers.parse(args.array(), args.offset(i), args.length(i));
    if (parsed == Numbers.NOT_A_NUMBER
        && !Numbers.isNumber(args.array(), args.offset(i), args.length(i))) {
      reply.error(Errors.NOT_AN_INTEGER);
      return false;
    }
    number = parsed;
    return true;
  }

  /**
   * Whether argument {@code i} is a whole number and no less than {@code least}; it is in {@link
   * #number} then. Else the reply is {@code error}.
   */
  boolean isInteger(int i, long least, String error) {
    number = Numbers.parse(args.array(), args.offset(i), args.length(i));
    if (number < least
        || number == Numbers.NOT_A_NUMBER
            && !Numbers.isNumber(args.array(), args.offset(i), args.length(i))) {
      reply.error(error);
      return false;
    }
    return true;
  }

  /**
   * Whether argument {@code i} is a timeout, in seconds, that Redis would accept. Else the error is
   * the reply.
   */
  boolean isTimeout(int i) {
    ExtendedFloat seconds = ExtendedFloat.parse(args.array(), args.offset(i), args.length(i));
    if (seconds == null) {
      reply.error("ERR timeout is not a float or out of range");
      return false;
    }
    timeoutMillis = seconds.thousandfold();
    if (timeoutMillis < 0 || timeoutMillis == Long.MAX_VALUE) {
      reply.error("ERR timeout is negative"); // Redis says so of those that are too large, too
      return false;
    }
    return true;
  }

  /** As {@link #isTimeout}, in whole milliseconds. */
  boolean isTimeoutInMillis(int i) {
    if (!isInteger(i, Long.MIN_VALUE, "ERR timeout is not an integer or out of range")) {
      return false;
    }
    timeoutMillis = number;
    if (timeoutMillis < 0) {
      reply.error("ERR timeout is negative");
      return false;
    }
    return true;
  }

  /** What {@link #isTimeout} has read, ms; 0: no end. */
  long timeoutMillis() {
    return timeoutMillis;
  }

  /** The entry of the key that argument {@code i} names, or {@link Keyspace#ABSENT}. */
  long find(int i) {
    long entry = keyspace.find(args.array(), args.offset(i), args.length(i), now);
    if (reads) {
      counts.looked(entry != Keyspace.ABSENT);
    }
    return entry;
  }

  /** What commands found, for metrics. */
  public KeyCounts counts() {
    return counts;
  }

  /** As {@link #find}, for commands that count as use of the key (OBJECT IDLETIME). */
  long use(int i) {
    long entry = find(i);
    if (entry != Keyspace.ABSENT) {
      keyspace.touch(entry, now);
    }
    return entry;
  }

  /** As {@link #find}, or {@link #WRONG_TYPE} when the key holds something of another type. */
  long find(int i, ValueType type) {
    return typed(find(i), type);
  }

  /** As {@link #use}, or {@link #WRONG_TYPE} when the key holds something of another type. */
  long use(int i, ValueType type) {
    return typed(use(i), type);
  }

  private long typed(long entry, ValueType type) {
    if (entry == Keyspace.ABSENT || keyspace.type(entry) == type) {
      return entry;
    }
    fail(Errors.WRONG_TYPE);
    return WRONG_TYPE;
  }

  boolean sameArgument(int i, int j) {
    return args.length(i) == args.length(j)
        && Arrays.equals(
            args.array(),
            args.offset(i),
            args.offset(i) + args.length(i),
            args.array(),
            args.offset(j),
            args.offset(j) + args.length(j));
  }

  // What is done to the key that argument key names. Each change of a key is told to changed().

  /**
   * The key that argument {@code key} names has changed, or was set to what it was: whatever Redis
   * calls a modified key.
   */
  void changed(int key) {
    events.changed(args.array(), args.offset(key), args.length(key), trial);
    if (observer != null) {
      observer.changed(key);
    }
    if (trial) {
      return;
    }
    transactions.rest().changed(args.array(), args.offset(key), args.length(key));
    if (!watches.isEmpty()) {
      watches.changed(args.array(), args.offset(key), args.length(key));
    }
    mayGoOn(key);
  }

  /** The bits of {@link EventClass} that somebody wants of this command. */
  int eventClasses() {
    return trial ? 0 : events.classes(settings.current());
  }

  /** Names a keyspace event that {@link KeyspaceEvents} cannot tell from the changed keys. */
  void event(String event, int key) {
    if (observer != null) {
      observer.named(event, key);
    }
  }

  /** See {@link EventBuffer#add}. */
  void event(EventClass of, String event, byte[] key, int place) {
    if (!trial) {
      events.add(settings.current(), of, event, key, place);
    }
  }

  /** Tells subscribers and caches of a change that no command has made. */
  private void announce(EventClass of, String event, byte[] key, int offset, int length) {
    events.invalidate(key, offset, length);
    if (eventClasses() != 0) {
      event(of, event, Arrays.copyOfRange(key, offset, offset + length), 0);
    }
  }

  /** The key has not changed, but commands that wait for it may have something to do now. */
  void mayGoOn(int key) {
    if (!trial && !blocked.isEmpty()) {
      blocked.changed(args.array(), args.offset(key), args.length(key));
    }
  }

  /**
   * A transaction holds these keys no longer: whoever was passed over because of that may go on.
   */
  void unlocked(LockRequest keys) {
    if (keys.isEverything()) {
      List.copyOf(blocked.awaited()).forEach(key -> blocked.unlocked(key.array()));
    } else if (!blocked.awaited().isEmpty()) {
      for (ByteBuffer name : keys.names()) {
        for (int each = 0; each < Database.COUNT; each++) {
          blocked.unlocked(Database.named(each, name.array()));
        }
      }
    }
  }

  /** As {@link #changed(int)}, for a key that no argument names. */
  void changed(byte[] key) {
    events.changed(key, 0, key.length, trial);
    if (observer != null) {
      observer.changed(key);
    }
    if (!trial) {
      transactions.rest().changed(key, 0, key.length);
      watches.changed(key, 0, key.length);
      blocked.changed(key, 0, key.length);
    }
  }

  /** All keys are about to be removed, or with {@code onlyOwn} those of the selected database. */
  void removingAll(boolean onlyOwn) {
    if (trial) {
      return;
    }
    allChanged();
    for (ByteBuffer key : watches.all()) {
      if (isRemoved(key, onlyOwn)) {
        watches.changed(key.array(), 0, key.limit());
      }
    }
    for (ByteBuffer key : blocked.awaited()) {
      if (isRemoved(key, onlyOwn)) {
        blocked.changed(key.array(), 0, key.limit());
      }
    }
  }

  private void allChanged() {
    events.invalidateAll();
    allChanged = true;
    transactions.rest().allChanged();
  }

  /** Whether any key may have changed since the last call, also those of slots on their way. */
  public boolean takeAllChanged() {
    boolean changed = allChanged;
    allChanged = false;
    return changed;
  }

  /** Two databases are about to exchange their keys. */
  void swapping(int one, int other) {
    if (trial) {
      return;
    }
    allChanged();
    for (ByteBuffer key : watches.all()) {
      if (isSwapped(key, one, other)) {
        watches.changed(key.array(), 0, key.limit());
      }
    }
    for (ByteBuffer key : blocked.awaited()) {
      if (isSwapped(key, one, other)) {
        blocked.changed(key.array(), 0, key.limit());
      }
    }
  }

  /** Whether there is anything under this name, or will be. */
  private boolean isSwapped(ByteBuffer key, int one, int other) {
    byte[] name = key.array();
    int database = Database.of(name, 0, name.length);
    byte[] counterpart = Database.renamed(database == one ? other : one, name, 0, name.length);
    return (database == one || database == other)
        && (keyspace.find(name, 0, name.length, now) != Keyspace.ABSENT
            || keyspace.find(counterpart, 0, counterpart.length, now) != Keyspace.ABSENT);
  }

  private boolean isRemoved(ByteBuffer key, boolean onlyOwn) {
    return (!onlyOwn || Database.of(key.array(), 0, key.limit()) == database)
        && keyspace.find(key.array(), 0, key.limit(), now) != Keyspace.ABSENT;
  }

  /**
   * Removes a key whose time is up, or of a hash about so many such fields; that is a change of the
   * key. Returns how many fields were removed.
   */
  public int removeExpired(byte[] key, int offset, int length, int fieldsMax) {
    if (transactions.locks().isHeld(key, offset, length)) {
      return 0; // its transaction has seen it
    }
    if (ExpiryCommands.sweep(keyspace, key, offset, length, now)) {
      transactions.rest().changed(key, offset, length);
      watches.changed(key, offset, length);
      blocked.changed(key, offset, length);
      counts.expired();
      announce(EventClass.EXPIRED, "expired", key, offset, length);
      return 0;
    }
    int fields = ExpiryCommands.sweepFields(keyspace, key, offset, length, now, fieldsMax);
    if (fields > 0) {
      announce(EventClass.HASH, "hexpired", key, offset, length);
      if (keyspace.find(key, offset, length, Long.MIN_VALUE) == Keyspace.ABSENT) {
        announce(EventClass.GENERIC, "del", key, offset, length);
      }
      transactions.rest().changed(key, offset, length);
      watches.changed(key, offset, length);
    }
    return fields;
  }

  /** Removes a key, if it is there, to make room for others. */
  public void evict(byte[] key, int offset, int length) {
    if (!transactions.locks().isHeld(key, offset, length) && keyspace.remove(key, offset, length)) {
      transactions.rest().changed(key, offset, length);
      watches.changed(key, offset, length);
      blocked.changed(key, offset, length);
      counts.evicted();
      announce(EventClass.EVICTED, "evicted", key, offset, length);
    }
  }

  void put(int key, int value, long expireAt) {
    put(key, args.array(), args.offset(value), args.length(value), expireAt);
  }

  /** A key whose time is up already is removed instead: nobody could see it any more. */
  void put(int key, byte[] value, int offset, int length, long expireAt) {
    if (expireAt != Keyspace.NO_EXPIRY && expireAt <= now) {
      remove(key);
    } else {
      keyspace.putString(
          args.array(), args.offset(key), args.length(key), value, offset, length, expireAt);
      changed(key);
    }
  }

  /** Removes the key, also one whose time is up. */
  void remove(int key) {
    if (keyspace.remove(args.array(), args.offset(key), args.length(key))) {
      changed(key);
    }
  }

  /** Removes the entry that was found for the key. */
  void remove(int key, long entry) {
    keyspace.remove(entry);
    changed(key);
  }

  /** Changes the expiry of the key's live entry; a time that has passed removes it. */
  void expire(int key, long entry, long expireAt) {
    if (expireAt != Keyspace.NO_EXPIRY && expireAt <= now) {
      keyspace.remove(entry);
    } else {
      keyspace.setExpireAt(entry, expireAt);
    }
    changed(key);
  }

  // What is answered.

  /** Writes a number that only this replica knows. */
  void replyOwn(long number) {
    int before = reply.length();
    reply.integer(number);
    ownBytes += reply.length() - before;
  }

  /**
   * The reply holds that of a command which has waited, and may be another one on another replica.
   * It counts for as much as that did.
   */
  void repliedAs(BlockedCommands.Command waited) {
    ownBytes = reply.length() - replyStart - waited.charge();
    inAnyOrder = true;
  }

  /** Another replica may answer the same in another order. */
  void repliedInAnyOrder() {
    inAnyOrder = true;
  }

  /** Another replica may answer something else to this command. */
  void repliedByChance() {
    ownBytes = reply.length() - replyStart;
  }

  /** Answers an error that another replica may not. */
  void failOwn(String error) {
    int before = reply.length();
    reply.error(error);
    ownBytes += reply.length() - before;
  }

  /**
   * Writes a string value, or nil for no entry; false when it does not fit, or is {@link
   * #WRONG_TYPE}: then the error is the reply.
   */
  boolean replyValue(long entry) {
    if (entry == WRONG_TYPE) {
      return false;
    }
    if (entry == Keyspace.ABSENT) {
      reply.nil();
      return true;
    }
    int length = keyspace.valueLength(entry);
    return replyPart(entry, 0, length);
  }

  boolean replyPart(long entry, int from, int count) {
    if (!fits(count)) {
      return false;
    }
    int at = reply.bulkSpace(count);
    keyspace.readValue(entry, from, reply.array(), at, count);
    return true;
  }

  /** Writes the name of a field that was found; false when the error is the reply. */
  boolean replyName(Hashes field) {
    if (!fits(field.nameLength())) {
      return false;
    }
    int at = reply.bulkSpace(field.nameLength());
    field.readName(reply.array(), at);
    return true;
  }

  /** Writes the value of a field that was found; false when the error is the reply. */
  boolean replyValue(Hashes field) {
    if (!fits(field.valueLength())) {
      return false;
    }
    int at = reply.bulkSpace(field.valueLength());
    field.readValue(reply.array(), at);
    return true;
  }

  /** Writes an element that was sought; false when the error is the reply. */
  boolean replyElement(Lists element) {
    if (!fits(element.length())) {
      return false;
    }
    int at = reply.bulkSpace(element.length());
    element.read(reply.array(), at);
    return true;
  }

  /** Writes a member that was found; false when the error is the reply. */
  boolean replyMember(Sets member) {
    if (!fits(member.length())) {
      return false;
    }
    int at = reply.bulkSpace(member.length());
    member.read(reply.array(), at);
    return true;
  }

  /** Writes a member that was found; false when the error is the reply. */
  boolean replyMember(SortedSets member) {
    if (!fits(member.length())) {
      return false;
    }
    int at = reply.bulkSpace(member.length());
    member.read(reply.array(), at);
    return true;
  }

  /** As {@link #replyMember}, with the score behind it; {@code asPair}: both in an array. */
  boolean replyScored(SortedSets member, boolean asPair) {
    if (asPair) {
      reply.array(2);
    }
    double score = member.score();
    boolean fitted = replyMember(member);
    if (fitted) {
      replyDouble(score);
    }
    return fitted;
  }

  /** Writes the key that argument {@code i} names, as the client knows it. */
  void replyKey(int i) {
    int prefix = Database.prefixLength(args.array(), args.offset(i), args.length(i));
    reply.bulk(args.array(), args.offset(i) + prefix, args.length(i) - prefix);
  }

  /** The key that argument {@code i} names, as the client knows it, for errors. */
  String keyText(int i) {
    return args.text(i)
        .substring(Database.prefixLength(args.array(), args.offset(i), args.length(i)));
  }

  /** Writes the key of an entry as the client knows it; false when it does not fit. */
  boolean replyKey(long entry) {
    byte[] name = scratch(keyspace.keyLength(entry));
    int length = keyspace.keyLength(entry);
    keyspace.readKey(entry, name, 0);
    int prefix = Database.prefixLength(name, 0, length);
    if (!fits(length - prefix)) {
      return false;
    }
    reply.bulk(name, prefix, length - prefix);
    return true;
  }

  void replyDouble(double value) {
    reply.number(Doubles.text(value));
  }

  /**
   * Whether {@code more} bytes of content may be added to this command's reply; if not, the error
   * replaces all of it.
   */
  boolean fits(long more) {
    long length = reply.length() - replyStart + more;
    if (length > keepMax) {
      fail(Errors.NOT_KEPT);
      return false;
    }
    if (length + 32 <= replyMax) {
      return true;
    }
    fail("ERR reply exceeds maximum allowed size (" + limits.replyMax() + " bytes)");
    return false;
  }

  /**
   * As {@link #fits}, for so many elements of which nothing is known but that they are answered.
   */
  boolean fitsElements(long count) {
    return fits(Math.min(count, Integer.MAX_VALUE) * ELEMENT_LEAST);
  }

  /**
   * Counts elements that the command is about to look at. False when they are too many: then the
   * error replaces the reply, and the caller takes back what it has begun.
   */
  boolean mayLookAt(long more) {
    lookedAt += more;
    if (lookedAt <= limits.elementsMax()) {
      return true;
    }
    fail(
        "ERR the command has to look at more than "
            + limits.elementsMax()
            + " elements; not executed");
    return false;
  }

  /** Whether a string may be so long; if not, the error is the reply. */
  boolean stringFits(long length) {
    if (length <= limits.stringMax()) {
      return true;
    }
    reply.error(Errors.STRING_TOO_LONG);
    return false;
  }

  /** Replaces whatever this command has answered so far by an error. */
  void fail(String error) {
    reply.truncate(replyStart);
    reply.error(error);
  }

  // What is kept for the time of one command.

  /**
   * At least {@code size} bytes to work with; what an earlier call gave is worthless afterwards.
   */
  byte[] scratch(int size) {
    if (size <= scratch.length) {
      return scratch;
    }
    byte[] larger = new byte[Math.max(size, (int) Math.min(scratch.length * 2L, SCRATCH_KEPT))];
    if (larger.length <= SCRATCH_KEPT) {
      scratch = larger;
    }
    return larger;
  }

  void forgetFound() {
    foundCount = 0;
    if (found.length > FOUND_KEPT) {
      found = new long[64];
    }
  }

  void addFound(long entry) {
    if (foundCount == found.length) {
      found = Arrays.copyOf(found, foundCount * 2);
    }
    found[foundCount++] = entry;
  }

  int foundCount() {
    return foundCount;
  }

  long found(int i) {
    return found[i];
  }

  /** Writes what was found as numbers: all in an array, or one, which may be nil. */
  void replyFoundNumbers(boolean all) {
    if (all) {
      reply.array(foundCount);
    } else if (foundCount == 0) {
      reply.nil();
    }
    for (int i = 0; i < foundCount; i++) {
      reply.integer(found[i]);
    }
  }

  /** Writes the names of the entries found as an array. */
  boolean replyFoundKeys() {
    reply.array(foundCount);
    for (int i = 0; i < foundCount; i++) {
      if (!replyKey(found[i])) {
        return false;
      }
    }
    return true;
  }
}
