package io.pontoon.router.message;

import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Changes the subscriptions of one loop's clients. The group that has a name's slot is told how
 * many subscribers each name has here, and confirms that in the loop's mailbox: so a client gets
 * exactly the messages between the confirmations of its SUBSCRIBE and its UNSUBSCRIBE, those for
 * which PUBLISH has counted it.
 */
public final class Subscriptions {
  /** Bytes of names in one command to the group, about. */
  private static final int COMMAND_BYTES = 256 << 10;

  /** A command of a client that waits for its confirmation. */
  private static final class Change {
    long deadline;
    Subscriber subscriber;
    ChannelKind kind;
    boolean subscribes;
    List<String> names;
    byte[] reply;
    ReplySink sink;

    /** The slots of its names, and the numbers of the confirmations that are missing. */
    Set<Integer> slots;

    final Set<Long> awaited = new HashSet<>();

    boolean ended;

    /** Whether it has ended with all its confirmations. */
    boolean confirmed;

    /** Whether a slot takes several commands, of which only the last is confirmed. */
    boolean chunked;

    /** Null unless it has failed. */
    String error;
  }

  private final Inbox inbox;
  private final Requests requests;
  private final Channels channels;
  private final LongSupplier deadline;
  private final Set<Subscriber> subscribers = new LinkedHashSet<>();
  private final Map<ChannelKind, Map<String, Integer>> counts = new EnumMap<>(ChannelKind.class);

  /** Names of which the group may have another count. */
  private final Map<ChannelKind, Set<String>> outdated = new EnumMap<>(ChannelKind.class);

  private final ArrayDeque<Change> changes = new ArrayDeque<>();
  private final Map<Long, Change> byNumber = new HashMap<>();

  /** Whether shard channels are registered in their own slots. */
  private boolean bySlot;

  private long numbers;
  private int toEvents;

  /** {@code deadline}: of a command that comes now, monotonic nanoseconds. */
  Subscriptions(Inbox inbox, Requests requests, Channels channels, LongSupplier deadline) {
    this.inbox = inbox;
    this.requests = requests;
    this.channels = channels;
    this.deadline = deadline;
    for (ChannelKind kind : ChannelKind.values()) {
      counts.put(kind, new HashMap<>());
      outdated.put(kind, new LinkedHashSet<>());
    }
  }

  /** Whether a subscription to this name may get keyspace events. */
  public static boolean mayGetEvents(ChannelKind kind, String name) {
    return mayBeginWith(kind, name, "__key") || mayBeginWith(kind, name, "__subkey");
  }

  private static boolean mayBeginWith(ChannelKind kind, String name, String prefix) {
    for (int i = 0; i < prefix.length(); i++) {
      if (i == name.length() || name.charAt(i) != prefix.charAt(i)) {
        return kind == ChannelKind.PATTERN
            && i < name.length()
            && "*?[\\".indexOf(name.charAt(i)) >= 0;
      }
    }
    return kind != ChannelKind.SHARD;
  }

  /**
   * SUBSCRIBE, UNSUBSCRIBE and their like. The sink gets all confirmations as one reply. Only
   * subscribing can fail; the subscriber must then be removed.
   *
   * @param named none to unsubscribe from all of this kind
   */
  public void change(
      Subscriber subscriber,
      ChannelKind kind,
      boolean subscribes,
      List<String> named,
      ReplySink sink) {
    followVersion();
    Change change = new Change();
    change.deadline = deadline.getAsLong();
    change.subscriber = subscriber;
    change.kind = kind;
    change.subscribes = subscribes;
    change.names = named.isEmpty() ? List.copyOf(subscriber.names(kind)) : named;
    change.sink = sink;
    change.reply = count(change);
    if (subscriber.isSubscribed()) {
      subscribers.add(subscriber);
    } else {
      subscribers.remove(subscriber);
    }
    changes.add(change);
    Map<Integer, List<String>> parts = bySlot(kind, change.names);
    change.slots = parts.keySet();
    parts.forEach((slot, names) -> send(change, slot, chunks(names).iterator()));
    if (parts.isEmpty()) {
      completeReady();
    }
  }

  /** Without names, a change of channels or patterns is still confirmed, behind their messages. */
  private Map<Integer, List<String>> bySlot(ChannelKind kind, Collection<String> names) {
    if (kind != ChannelKind.SHARD || !bySlot) {
      return Map.of(ChannelKind.SLOT, List.copyOf(names));
    }
    Map<Integer, List<String>> parts = new LinkedHashMap<>();
    names.forEach(name ->
        parts.computeIfAbsent(Requests.slotOf(kind, name, true), _ -> new ArrayList<>()).add(name));
    return parts;
  }

  /**
   * Publishers turn to the channels' own slots at the upgrade, so earlier subscriptions must end.
   */
  private void followVersion() {
    if (!bySlot && requests.hasShardSlots()) {
      for (Subscriber subscriber : List.copyOf(subscribers)) {
        if (subscriber.count(ChannelKind.SHARD) > 0) {
          remove(subscriber);
          subscriber.recipient.disconnect("the cluster upgrade has moved its shard channels");
        }
      }
      bySlot = true;
    }
  }

  /** Counts the subscriber in or out; returns the confirmations. */
  private byte[] count(Change change) {
    Subscriber subscriber = change.subscriber;
    RespWriter reply = new RespWriter(128).protocol(subscriber.recipient.resp3());
    for (int i = 0; i < Math.max(1, change.names.size()); i++) {
      reply.push(3);
      reply.bulk(change.kind.word(change.subscribes ? "subscribe" : "unsubscribe"));
      if (change.names.isEmpty()) {
        reply.nil();
      } else {
        String name = change.names.get(i);
        if (subscriber.change(change.kind, name, change.subscribes)) {
          count(change.kind, name, change.subscribes ? 1 : -1);
        }
        reply.bulk(name);
      }
      reply.integer(subscriber.countWith(change.kind));
    }
    return reply.toBytes();
  }

  private void count(ChannelKind kind, String name, int more) {
    counts.get(kind).merge(name, more, (had, added) -> had + added == 0 ? null : had + added);
    toEvents += mayGetEvents(kind, name) ? more : 0;
  }

  /** One at least. */
  private static List<List<String>> chunks(Collection<String> names) {
    List<List<String>> chunks = new ArrayList<>();
    chunks.add(new ArrayList<>());
    long bytes = 0;
    for (String name : names) {
      if (bytes > COMMAND_BYTES) {
        chunks.add(new ArrayList<>());
        bytes = 0;
      }
      chunks.getLast().add(name);
      bytes += name.length() + 1;
    }
    return chunks;
  }

  /** The last command asks for the confirmation. */
  private void send(Change change, int slot, Iterator<List<String>> chunks) {
    long number = ++numbers;
    change.awaited.add(number);
    byNumber.put(number, change);
    while (chunks.hasNext()) {
      List<String> names = chunks.next();
      change.chunked |= chunks.hasNext();
      send(slot, change.kind, names, chunks.hasNext() ? 0 : number, error -> fail(change, error));
    }
  }

  private void send(
      int slot, ChannelKind kind, List<String> names, long number, Consumer<String> failed) {
    List<String> words =
        new ArrayList<>(List.of(Long.toString(inbox.open(slot)), Long.toString(number)));
    for (String name : names) {
      words.add(name);
      words.add(counts.get(kind).getOrDefault(name, 0).toString());
    }
    requests.toChannels(
        slot,
        "subscribe",
        kind,
        words,
        Requests.sink(
            ok -> {},
            error -> {
              outdated.get(kind).addAll(names);
              failed.accept(error.text());
            }));
  }

  private void fail(Change change, String error) {
    change.error = error;
    if (change.confirmed && change.subscribes && change.chunked) {
      change.subscriber.recipient.disconnect("some of its subscriptions have failed: " + error);
    }
  }

  /** A group has confirmed its part of a change. */
  void confirmed(long number) {
    Change change = byNumber.remove(number);
    if (change != null) {
      change.awaited.remove(number);
      while (!changes.isEmpty() && changes.element().awaited.isEmpty()) {
        complete(changes.remove());
      }
      if (change.awaited.isEmpty() && !change.ended) {
        completeReady();
      }
    }
  }

  /**
   * Groups confirm independently, so a change may overtake earlier ones, except those of its client
   * and of its slots.
   */
  private void completeReady() {
    Set<Object> blocked = new HashSet<>();
    List<Change> ready = new ArrayList<>();
    for (Iterator<Change> each = changes.iterator(); each.hasNext(); ) {
      Change change = each.next();
      if ((change.awaited.isEmpty() || change.error != null)
          && !blocked.contains(change.subscriber)
          && Collections.disjoint(blocked, change.slots)) {
        each.remove();
        ready.add(change);
      } else {
        blocked.add(change.subscriber);
        blocked.addAll(change.slots);
      }
    }
    ready.forEach(this::complete);
  }

  private void complete(Change change) {
    change.ended = true;
    change.confirmed = change.awaited.isEmpty() && change.error == null;
    change.awaited.forEach(byNumber::remove);
    if (change.subscribes && !change.confirmed) {
      change.sink.onError(Failure.of(change.error == null ? Inbox.UNCONFIRMED : change.error));
      return;
    }
    for (String name : change.names) {
      if (change.subscribes && !change.subscriber.removed) {
        channels.add(change.kind, name, change.subscriber);
      } else {
        channels.remove(change.kind, name, change.subscriber);
      }
    }
    change.sink.onReply(change.reply, 0, change.reply.length);
  }

  /** Ends all subscriptions of a client at once; the subscriber is not used again. */
  public void remove(Subscriber subscriber) {
    subscriber.removed = true;
    subscribers.remove(subscriber);
    for (ChannelKind kind : ChannelKind.values()) {
      for (String name : subscriber.names(kind)) {
        count(kind, name, -1);
        channels.remove(kind, name, subscriber);
      }
      outdated.get(kind).addAll(subscriber.names(kind));
      subscriber.names(kind).clear();
    }
    sendOutdated();
  }

  private void sendOutdated() {
    outdated.forEach((kind, names) -> {
      Map<Integer, List<String>> parts =
          names.isEmpty() || inbox.id() == 0 ? Map.of() : bySlot(kind, names);
      names.clear();
      parts.forEach(
          (slot, its) -> chunks(its).forEach(chunk -> send(slot, kind, chunk, 0, error -> {})));
    });
  }

  /** Messages are lost: a closed connection is how Redis's clients learn of that. */
  void disconnectAll(String why) {
    List<Subscriber> all = new ArrayList<>(subscribers);
    changes.forEach(change -> all.add(change.subscriber));
    for (Subscriber subscriber : all) {
      remove(subscriber);
      subscriber.recipient.disconnect(why);
    }
    while (!changes.isEmpty()) {
      complete(changes.remove());
    }
  }

  /** As {@link #disconnectAll}, for the subscribers that may get keyspace events. */
  void disconnectFromEvents(String why) {
    for (Subscriber subscriber : List.copyOf(subscribers)) {
      if (Stream.of(ChannelKind.values())
          .anyMatch(kind -> !subscriber.all(kind, name -> !mayGetEvents(kind, name)))) {
        remove(subscriber);
        subscriber.recipient.disconnect(why);
      }
    }
  }

  void onTimer(long now) {
    while (!changes.isEmpty()
        && (changes.element().error != null || now - changes.element().deadline >= 0)) {
      complete(changes.remove());
    }
    if (!isEmpty()) {
      completeReady();
      followVersion();
    }
    sendOutdated();
  }

  boolean isEmpty() {
    return subscribers.isEmpty() && changes.isEmpty();
  }

  boolean wantsEvents() {
    return toEvents > 0;
  }
}
