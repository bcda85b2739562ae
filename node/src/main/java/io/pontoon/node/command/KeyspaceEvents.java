package io.pontoon.node.command;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Effects;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.message.EventClass;
import io.pontoon.common.message.EventFields;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.ValueType;
import java.nio.ByteBuffer;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * The keyspace events of one command, by Redis's names and in its order:
 * https://redis.io/docs/latest/develop/pubsub/keyspace-notifications/. Most follow from the row's
 * {@link Effects}, the keys that it has changed, and whether these exist before and after. The few
 * that do not are named by the command itself, with {@link KeyChanges#event}. Exists only while
 * somebody listens, so that commands cost nothing more otherwise.
 */
public final class KeyspaceEvents {
  /** A key that the command may write. */
  private static final class Key {
    final byte[] name;
    boolean existed;

    /** Of the value before the command; null without one. */
    ValueType type;

    int place;

    Key(byte[] name) {
      this.name = name;
    }
  }

  /** The most expired fields that a write removes first. The sweep takes the others. */
  private static final int EXPIRED_FIELDS_MAX = 128;

  private record Named(String event, int argument) {}

  private final Execution x;
  private final Effects effects;

  /** By argument. */
  private final SortedMap<Integer, Key> keys = new TreeMap<>();

  private final Set<Integer> changed = new TreeSet<>();
  private final Set<Named> named = new LinkedHashSet<>();
  private final Set<ByteBuffer> created = new TreeSet<>();

  /** The keys whose whole value the command has stored so far. */
  private final Set<ByteBuffer> stored = new TreeSet<>();

  /** By the name of the event. */
  private final Map<String, EventFields> fields = new TreeMap<>();

  /** Of the value that COPY has replaced; else null. */
  private ValueType replacedType;

  /** Where COPY or MOVE has put the value. */
  private Key destination;

  private KeyspaceEvents(Execution x, Effects effects) {
    this.x = x;
    this.effects = effects;
  }

  /** Carries out a command, and adds its events to those of {@code x}. */
  public static void run(Execution x, CommandFunction function) {
    CommandSpec spec = x.spec();
    if (spec.isInternal() || spec.group().equals("scripting")) {
      function.run(x); // the commands that it holds come here themselves
    } else if (spec.isWrite()) {
      runAs(x, spec, function);
    } else {
      function.run(x);
      addMisses(x);
    }
  }

  /** Carries out a write with the events of a client's row, for which an internal row may stand. */
  public static void runAs(Execution x, CommandSpec row, CommandFunction function) {
    if (x.changes.eventClasses() == 0) {
      function.run(x);
      return;
    }
    KeyspaceEvents events = new KeyspaceEvents(x, row.effects());
    events.before();
    x.changes.observer = events;
    function.run(x);
    x.changes.observer = null;
    events.after();
  }

  private static void addMisses(Execution x) {
    if (EventClass.MISS.isIn(x.changes.eventClasses()) && !x.spec().has(Trait.NO_KEY_MISS)) {
      KeyCursor cursor = new KeyCursor();
      for (cursor.reset(x.spec(), x.args); cursor.next(); ) {
        byte[] key = x.args.bytes(cursor.index());
        if (x.keyspace.find(key, 0, key.length, x.now) == Keyspace.ABSENT) {
          x.changes.event(EventClass.MISS, "keymiss", key, 0);
        }
      }
    }
  }

  /** The internal command {@code notify}. */
  public static void replay(Execution x) {
    byte[] key = x.args.bytes(0);
    for (EventClass each : EventClass.values()) {
      if (x.args.is(1, Integer.toString(each.bit()))) {
        x.changes.event(
            each, x.args.text(2), key, x.events.nextPlace(x.keyspace.rules().slot(key)));
      }
    }
    x.reply.ok();
  }

  /** Emits so many events of a module type for the key that an internal command has written. */
  public static void ofInternalWrite(Execution x, String event, int count) {
    ofInternalWrite(x, 0, event, count);
  }

  /** The same for the key in any argument. */
  public static void ofInternalWrite(Execution x, int argument, String event, int count) {
    if (x.changes.eventClasses() != 0) {
      byte[] key = x.args.bytes(argument);
      int place = x.events.nextPlace(x.keyspace.rules().slot(key));
      IntStream.range(0, count).forEach(_ -> x.changes.event(EventClass.MODULE, event, key, place));
    }
  }

  /** Removes a key whose time is up before it is overwritten: no sweep would tell of it later. */
  public static void expire(Execution x, byte[] key, int place) {
    if (x.changes.eventClasses() != 0 && KeyChanges.sweep(x.keyspace, key, 0, key.length, x.now)) {
      x.changes.changed(key);
      x.events.invalidate(key, 0, key.length);
      x.changes.event(EventClass.EXPIRED, "expired", key, place);
    }
  }

  /** The same for the fields of a hash. */
  private void expireFields(Key key) {
    if (!x.spec().group().equals("hash") || !x.settings().followsRedis8()) {
      return;
    }
    EventFields names = new EventFields(key.name.length);
    if (x.changes.sweepFields(key.name, 0, key.name.length, EXPIRED_FIELDS_MAX, names) > 0) {
      x.changes.changed(key.name);
      x.changes.event(EventClass.HASH, names.behind("hexpired"), key.name, key.place);
      if (x.keyspace.find(key.name, 0, key.name.length, Long.MIN_VALUE) == Keyspace.ABSENT) {
        x.changes.event(EventClass.GENERIC, "del", key.name, key.place);
      }
    }
  }

  private void before() {
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(x.spec(), x.args); cursor.next(); ) {
      if (cursor.spec().isWritten() && !x.parser.isStandIn(cursor.index())) {
        Key key = key(cursor.index());
        key.place = x.events.nextPlace(cursor.slot(x.keyspace.rules()));
        expire(x, key.name, key.place);
        expireFields(key);
        key.type = type(key);
        key.existed = key.type != null;
      }
    }
  }

  void changed(int argument) {
    changed.add(argument);
  }

  void changed(byte[] name) {
    destination = new Key(name);
    destination.type = replacedType;
    destination.place = keys.isEmpty() ? 0 : keys.lastEntry().getValue().place;
  }

  void named(String event, int argument) {
    named.add(new Named(event, argument));
  }

  void replacing(byte[] name) {
    replacedType = type(new Key(name));
  }

  void field(String event, int argument) {
    if ((x.changes.eventClasses() & EventClass.FIELD_CHANNELS) != 0) {
      fields
          .computeIfAbsent(event, _ -> new EventFields(x.args.length(0)))
          .add(x.args.array(), x.args.offset(argument), x.args.length(argument));
    }
  }

  private void after() {
    if (!changed.isEmpty() || destination != null) {
      switch (effects.rule()) {
        case NAMED -> allModified(effects.event());
        case BY_HANDLER -> allModified(null);
        case SET, SET_WITH_OPTIONS -> changed.forEach(argument -> set(key(argument)));
        case SET_PAIRS_WITH_OPTIONS -> changed.forEach(argument -> setWithOthers(key(argument)));
        case LIFETIME -> changed.forEach(argument -> expiryChanged(key(argument)));
        case RENAME -> moved("rename", key(1));
        case MOVE -> moved("move", destination);
        case COPY -> replaced("copy_to", destination);
        case RESTORE -> replaced("restore", key(0));
        case MOVE_ELEMENT -> pushedAndPopped(x.spec().has(Trait.NAMES_ENDS));
        case MOVE_MEMBER -> {
          modified("srem", key(0));
          addIfNew(key(1));
        }
        case POP_LIST -> allModified(x.args.is(keys.lastKey() + 1, "LEFT") ? "lpop" : "rpop");
        case POP_SORTED_SET ->
            allModified(x.args.is(keys.lastKey() + 1, "MIN") ? "zpopmin" : "zpopmax");
      }
    }
    addNamed();
  }

  /** {@code event} is null when the handler names its own. */
  private void allModified(String event) {
    changed.forEach(argument -> modified(event, key(argument)));
  }

  private EventClass eventClass() {
    if (ModuleType.ofCommandGroup(x.spec().group()).isPresent()) {
      return EventClass.MODULE;
    }
    return switch (x.spec().group()) {
      case "string", "bitmap", "hyperloglog" -> EventClass.STRING;
      case "list" -> EventClass.LIST;
      case "array" -> EventClass.ARRAY;
      case "set" -> EventClass.SET;
      case "hash" -> EventClass.HASH;
      case "sorted-set", "geo" -> EventClass.SORTED_SET;
      case "stream" -> EventClass.STREAM;
      default -> effects.event().equals("sortstore") ? EventClass.LIST : EventClass.GENERIC;
    };
  }

  /** A command that stores an empty result only deletes. */
  private void modified(String event, Key key) {
    addIfNew(key);
    boolean stores = event != null && (event.endsWith("store") || event.equals("set"));
    if (stores) {
      addIfOverwritten(key);
    }
    if (event != null && (exists(key) || !stores)) {
      add(eventClass(), event, key);
    }
    if (changed.size() == 1) {
      addNamed();
    }
    if (!exists(key) && eventClass() != EventClass.MODULE) { // JSON.DEL has only its own event.
      add(EventClass.GENERIC, "del", key);
    }
  }

  private void set(Key key) {
    addIfNew(key);
    addIfOverwritten(key);
    add(EventClass.STRING, "set", key);
    if (!exists(key) || expires(key) && !keepsExpiry()) {
      add(EventClass.GENERIC, "expire", key);
    }
    if (!exists(key)) {
      add(EventClass.EXPIRED, "expired", key);
    }
  }

  /** MSETEX reports the expiry first. */
  private void setWithOthers(Key key) {
    addIfNew(key);
    addIfOverwritten(key);
    int options = 1 + 2 * Integer.parseInt(x.args.text(0));
    if (!exists(key) || expires(key) && !hasKeepTtl(options)) {
      add(EventClass.GENERIC, "expire", key);
    }
    add(EventClass.STRING, "set", key);
    if (!exists(key)) {
      add(EventClass.EXPIRED, "expired", key);
    }
  }

  private boolean keepsExpiry() {
    return effects.rule() == Effects.Rule.SET_WITH_OPTIONS && hasKeepTtl(2);
  }

  private boolean hasKeepTtl(int from) {
    return IntStream.range(from, x.args.count()).anyMatch(i -> x.args.is(i, "KEEPTTL"));
  }

  private void expiryChanged(Key key) {
    add(EventClass.GENERIC, !exists(key) ? "del" : expires(key) ? "expire" : "persist", key);
  }

  private void moved(String verb, Key to) {
    // The source of a RENAME has the place before, perhaps in another group.
    x.changes.event(EventClass.NEW, "new", to.name, to == destination ? to.place : to.place - 1);
    add(EventClass.GENERIC, verb + "_from", key(0));
    add(EventClass.GENERIC, verb + "_to", to);
    addIfOverwritten(to);
  }

  /** Redis deletes what was there first, so the key is new in any case. */
  private void replaced(String event, Key key) {
    if (exists(key)) {
      add(EventClass.NEW, "new", key);
    }
    add(EventClass.GENERIC, exists(key) ? event : "del", key);
    addIfOverwritten(key);
  }

  private void pushedAndPopped(boolean namesEnds) {
    modified(!namesEnds || x.args.is(3, "LEFT") ? "lpush" : "rpush", key(1));
    modified(namesEnds && x.args.is(2, "LEFT") ? "lpop" : "rpop", key(0));
  }

  private void addIfNew(Key key) {
    if (!key.existed && created.add(ByteBuffer.wrap(key.name))) {
      add(EventClass.NEW, "new", key);
    }
  }

  private void addIfOverwritten(Key key) {
    if ((x.changes.eventClasses() & EventClass.OF_REDIS_8) == 0 || !exists(key)) {
      return;
    }
    boolean isFirst = stored.add(ByteBuffer.wrap(key.name));
    if (key.type != null || !isFirst) {
      add(EventClass.OVERWRITTEN, "overwritten", key);
    }
    if (key.type != null && isFirst && key.type != type(key)) {
      add(EventClass.TYPE_CHANGED, "type_changed", key);
    }
  }

  private void addNamed() {
    for (Named each : named) {
      boolean isGeneric = each.event.equals("expire") || each.event.equals("persist");
      add(isGeneric ? EventClass.GENERIC : eventClass(), each.event, key(each.argument));
    }
    named.clear();
  }

  private void add(EventClass of, String event, Key key) {
    EventFields its = fields.get(event);
    x.changes.event(of, its == null ? event : its.behind(event), key.name, key.place);
  }

  private Key key(int argument) {
    return keys.computeIfAbsent(argument, i -> new Key(x.args.bytes(i)));
  }

  private long entry(Key key) {
    return x.keyspace.find(key.name, 0, key.name.length, x.now);
  }

  private ValueType type(Key key) {
    long entry = entry(key);
    return entry == Keyspace.ABSENT ? null : x.keyspace.type(entry);
  }

  private boolean exists(Key key) {
    return entry(key) != Keyspace.ABSENT;
  }

  private boolean expires(Key key) {
    return x.keyspace.expiry().expireAt(entry(key)) != Keyspace.NO_EXPIRY;
  }
}
