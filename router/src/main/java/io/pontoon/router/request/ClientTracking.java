package io.pontoon.router.request;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.router.message.TrackingOptions;
import io.pontoon.router.message.TrackingTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * One client with {@code CLIENT TRACKING} on: which of its reads are tracked, and how it is told. A
 * key is tracked before its read is sent, so no change can fall between the two. An invalidation
 * that comes while the read is under way is held until the reply is written; else the client would
 * cache an old value for good.
 */
public final class ClientTracking implements TrackingTable.Tracker {
  private static final String CHANNEL = "__redis__:invalidate";

  private final ClientContext client;
  private final TrackingTable table;
  private final KeyCursor cursor = new KeyCursor();

  /** Keys that are being read, with the number of the last command that does; ascending by that. */
  private final LinkedHashMap<String, Long> reading = new LinkedHashMap<>();

  /** Keys to be invalidated behind the reply to the command of a number. */
  private final TreeMap<Long, Set<String>> held = new TreeMap<>();

  /** The keys that are read when EXEC comes. */
  private final List<String> queued = new ArrayList<>();

  public TrackingOptions options;

  /** Who is told: the client itself, or one of any loop. */
  public ClientContext target;

  /** Whether {@code CLIENT CACHING} has made an exception of the next command. */
  public boolean exception;

  /** Whether the target was found closed. */
  public boolean broken;

  public ClientTracking(ClientContext client, TrackingTable table) {
    this.client = client;
    this.table = table;
  }

  /** As Redis tells it: -1 without tracking, 0 without redirection. */
  public static long redirect(ClientTracking tracking) {
    return tracking == null ? -1 : tracking.options.redirect().orElse(0);
  }

  /**
   * The client's write was sent to a group. A large one may travel outside the batch, where the
   * marker would claim another client's write.
   */
  public void wrote(int group, Args args) {
    if (options.has(TrackingOptions.Flag.NOLOOP)
        && CommandCodec.sizeBound(args) <= client.clusterClient().large().largeFrom()) {
      client.loop().bus().writtenBy(group, client.state().id());
    }
  }

  /** Before a command is started or queued. */
  public void before(CommandSpec spec, Args args) {
    boolean queues = client.transaction().queues(spec);
    boolean tracks = options.has(TrackingOptions.Flag.OPTIN) == exception;
    boolean mayRead =
        spec.group().equals("scripting")
            ? queues || isSelective()
            : spec.has(CommandSpec.Flag.READONLY);
    if (tracks && mayRead && !client.transaction().isAborted()) {
      for (cursor.reset(spec, args); cursor.next(); ) {
        int i = cursor.index();
        String key =
            args.text(i)
                .substring(Database.prefixLength(args.array(), args.offset(i), args.length(i)));
        if (queues) {
          queued.add(key);
        } else {
          reads(key);
        }
      }
    }
    if (spec.has(Trait.EXECUTES_QUEUE)) {
      queued.forEach(this::reads);
      queued.clear();
      exception = false;
    } else if (!queues) {
      exception &= spec.has(Trait.KEEPS_CACHING);
      if (!client.transaction().isOpen()) {
        queued.clear();
      }
    }
  }

  /** Whether {@code CLIENT CACHING} with YES, or with NO, fits the mode. */
  public boolean allowsException(boolean yes) {
    return options.has(yes ? TrackingOptions.Flag.OPTIN : TrackingOptions.Flag.OPTOUT);
  }

  /** The client's script reads keys, which it need not have declared. */
  public void readByScript(CommandSpec spec, Args args) {
    for (cursor.reset(spec, args); cursor.next(); ) {
      reads(args.text(cursor.index()));
    }
  }

  /** A group is about to run a script of the client that may read its declared keys. */
  public void sendsScript(CommandSpec spec, Args args) {
    if (!isSelective()) {
      readByScript(spec, args);
    }
  }

  /** Whether CLIENT CACHING applies, which is known only when a command arrives. */
  private boolean isSelective() {
    return allowsException(true) || allowsException(false);
  }

  private void reads(String key) {
    reading.putLast(key, client.state().commands);
    if (!options.has(TrackingOptions.Flag.BCAST)) {
      table.track(this, key);
    }
  }

  /** The replies to so many commands have been written. */
  void replied(long commands) {
    while (!reading.isEmpty() && reading.firstEntry().getValue() <= commands) {
      reading.pollFirstEntry();
    }
    while (!held.isEmpty() && held.firstKey() <= commands) {
      send(List.copyOf(held.pollFirstEntry().getValue()));
    }
  }

  @Override
  public boolean ignores(long writer) {
    return writer == client.state().id() && options.has(TrackingOptions.Flag.NOLOOP);
  }

  @Override
  public void invalidate(List<String> keys) {
    List<String> now = new ArrayList<>(keys.size());
    for (String key : keys) {
      if (reading.containsKey(key)) {
        hold(key);
      } else {
        now.add(key);
      }
    }
    if (!now.isEmpty()) {
      send(now);
    }
  }

  private void hold(String key) {
    held.computeIfAbsent(reading.get(key), none -> new LinkedHashSet<>()).add(key);
  }

  @Override
  public void invalidateAll() {
    send(null);
    reading.keySet().forEach(this::hold);
  }

  @Override
  public void abandon(String why) {
    send(null);
    client.pushes().disconnect(why);
  }

  /** {@code keys}: null for all. */
  private void send(List<String> keys) {
    ClientContext to = target;
    if (to == client) {
      push(to, keys);
    } else {
      to.loop().scheduler().execute(() -> redirect(to, keys));
    }
  }

  /** On the loop of the target. */
  private void redirect(ClientContext to, List<String> keys) {
    if (to.isClosing()) {
      client.loop().scheduler().execute(() -> foundBroken(to));
    } else {
      push(to, keys);
    }
  }

  private static void push(ClientContext to, List<String> keys) {
    RespWriter value = new RespWriter(128).protocol(to.state().resp3);
    if (value.resp3()) {
      value.push(2);
      value.bulk("invalidate");
    } else if (to.isSubscribed()) {
      value.push(3);
      value.bulk("message");
      value.bulk(CHANNEL);
    } else {
      return; // RESP2 has no other way to say it
    }
    if (keys == null) {
      value.nil();
    } else {
      value.array(keys.size());
      keys.forEach(value::bulk);
    }
    to.pushes().push(value.toBytes());
  }

  private void foundBroken(ClientContext closed) {
    if (closed != target || client.tracking() != this) {
      return;
    }
    broken = true;
    if (client.state().resp3) {
      RespWriter value = new RespWriter(64).protocol(true);
      value.push(2);
      value.bulk("tracking-redir-broken");
      value.integer(options.redirect().orElse(0));
      client.pushes().push(value.toBytes());
    }
  }
}
