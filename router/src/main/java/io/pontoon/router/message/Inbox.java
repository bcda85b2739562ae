package io.pontoon.router.message;

import io.pontoon.common.env.Randomness;
import io.pontoon.common.message.ChannelKind;
import io.pontoon.common.message.Notice;
import io.pontoon.common.message.NoticeBatch;
import io.pontoon.router.cluster.ClusterClient;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A loop's mailboxes at all groups as one stream of notices. It reads at the groups that have its
 * channels and, once the loop follows keys, at every group. What a slot's former group has posted
 * comes before what its next one has.
 */
final class Inbox {
  /** Gets what is read. */
  interface Listener {
    void onNotice(Notice notice);

    /** A group does not answer; its notices will come late. */
    void onUnreachable();

    /** Notices are lost. The inbox is closed, and nothing of what was asked for holds any more. */
    void onLost();
  }

  private record Waiter(long version, long deadline, Runnable then, Consumer<String> failed) {}

  static final String UNCONFIRMED =
      "CLUSTERDOWN timed out registering the subscription; not executed";

  private final ClusterClient cluster;
  private final Requests requests;
  private final MessageLoop loop;
  private final Randomness randomness;
  private final Listener listener;

  /** By group. Those of removed groups stay, for their positions. */
  private final Map<Integer, MailboxReader> readers = new TreeMap<>();

  private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();

  /** The slots in which subscriptions were changed since the inbox was opened. */
  private final BitSet slots = new BitSet();

  /** Of the mailboxes; 0 while closed. */
  private long id;

  /** The map by which {@link #readers} were last completed. */
  private RouteTable known;

  /** Counts the changes of {@link #events} and {@link #invalidations}. */
  private long version;

  private long confirmed;
  private boolean events;
  private boolean invalidations;

  Inbox(
      ClusterClient cluster,
      Requests requests,
      MessageLoop loop,
      Randomness randomness,
      Listener listener) {
    this.cluster = cluster;
    this.requests = requests;
    this.loop = loop;
    this.randomness = randomness;
    this.listener = listener;
  }

  /** Begins to read, if it has not; returns the id of the mailboxes. */
  long open() {
    if (id == 0) {
      id = randomness.nextLong() >>> 8 | 1;
      loop.wake();
    }
    return id;
  }

  /** As {@link #open()}, and reads at whichever group has this slot. */
  long open(int slot) {
    if (!slots.get(slot)) {
      slots.set(slot);
      known = null;
      loop.wake();
    }
    return open();
  }

  /** 0 while closed. */
  long id() {
    return id;
  }

  void close() {
    readers
        .keySet()
        .forEach(group -> requests.toGroup(group, "close_mailbox", Requests.UNHEARD, id));
    readers.clear();
    slots.clear();
    id = 0;
    known = null;
    version = 0;
    confirmed = 0;
    events = false;
    invalidations = false;
  }

  boolean followsEvents() {
    return events;
  }

  boolean followsInvalidations() {
    return invalidations;
  }

  /** Sets what the groups are to tell of keys. */
  void follow(boolean wantsEvents, boolean wantsInvalidations) {
    if (wantsEvents != events || wantsInvalidations != invalidations) {
      events = wantsEvents;
      invalidations = wantsInvalidations;
      open();
      version++;
      known = null;
      loop.wake();
    }
  }

  /** Runs {@code then} as soon as every slot's group does what {@link #follow} has asked. */
  void whenFollowing(Runnable then, Consumer<String> failed) {
    if (isConfirmed()) {
      then.run();
    } else {
      waiters.add(new Waiter(version, loop.now() + cluster.deadline(), then, failed));
    }
  }

  boolean isConfirmed() {
    return confirmed == version && waiters.isEmpty();
  }

  boolean hasWaiters() {
    return !waiters.isEmpty();
  }

  void receive(int group, NoticeBatch batch) {
    MailboxReader reader = readers.get(group);
    if (batch.mailbox() != id || reader == null) {
      return;
    }
    if (batch.position() == NoticeBatch.UNNUMBERED) {
      batch.notices().forEach(notice -> listener.onNotice(Notice.decode(notice)));
    } else {
      reader.receive(batch);
      deliver(reader);
    }
  }

  /** Returns whether there was anything. */
  private boolean deliver(MailboxReader reader) {
    long before = reader.delivered();
    for (Notice next = reader.peek(); next != null && !mustWait(next); next = reader.peek()) {
      reader.advance();
      if (next instanceof Notice.Following following) {
        reader.following = following;
      } else {
        listener.onNotice(next);
      }
    }
    return reader.delivered() > before;
  }

  private boolean mustWait(Notice notice) {
    return notice instanceof Notice.SlotArrived slot
        && reader(slot.from()).delivered() < slot.position();
  }

  private MailboxReader reader(int group) {
    return readers.computeIfAbsent(
        group, none -> new MailboxReader(group, id, requests, loop.now(), listener::onUnreachable));
  }

  /** At each tick of the loop. */
  void tick() {
    if (id == 0) {
      return;
    }
    if (known != cluster.table()) {
      known = cluster.table();
      if (readers.containsKey(known.groupOf(ChannelKind.SLOT))) {
        slots.set(ChannelKind.SLOT); // it takes the mailbox along, which must then be read there
      }
      slots.stream().forEach(slot -> reader(known.groupOf(slot)));
      if (version > 0) {
        Arrays.stream(known.groups()).forEach(group -> ask(reader(group)));
      }
    }
    for (MailboxReader reader : List.copyOf(readers.values())) {
      if (deliver(reader)) {
        loop.wake(); // another one may have waited for it
      }
      if (isLost(reader)) {
        lost();
        return;
      }
      if (cluster.link(reader.group) != null) {
        reader.poll(cluster.connectionToLeader(reader.group), loop.now());
      }
    }
    if (!isConfirmed()) {
      confirm();
    }
  }

  private void ask(MailboxReader reader) {
    if (reader.asked < version) {
      reader.asked = version;
      ReplySink sink = Requests.sink(ok -> {}, error -> reader.asked = 0);
      requests.toGroup(
          reader.group, "follow_keys", sink, id, version, events ? 1 : 0, invalidations ? 1 : 0);
    }
  }

  /**
   * A slot that leaves a group after its confirmation takes the loop's interest along. One that has
   * left before is at a group which the map of the confirmed epoch knows, and which must confirm
   * too.
   */
  private void confirm() {
    long least = version;
    for (int group : known.groups()) {
      Notice.Following following = reader(group).following;
      if (following.epoch() > known.epoch()) {
        cluster.mapIsStale();
        return;
      }
      least = Math.min(least, following.version());
    }
    confirmed = Math.max(confirmed, least);
    while (!waiters.isEmpty() && waiters.element().version <= confirmed) {
      waiters.remove().then.run();
    }
  }

  /** Whether the mailbox was dropped, or waits for notices of a group that has been removed. */
  private boolean isLost(MailboxReader reader) {
    return reader.isDropped()
        || reader.peek() instanceof Notice.SlotArrived slot
            && slot.from() < known.map().nextGroup()
            && known.map().group(slot.from()) == null
            && reader(slot.from()).received() < slot.position();
  }

  private void lost() {
    List<Waiter> failed = List.copyOf(waiters);
    waiters.clear();
    close();
    listener.onLost();
    failed.forEach(waiter -> waiter.failed.accept(UNCONFIRMED));
  }

  /** About ten times a second. */
  void onTimer() {
    if (id == 0) {
      return;
    }
    loop.wake();
    known = null; // what has failed is asked again
    readers.values().stream()
        .filter(each -> cluster.link(each.group) != null)
        .forEach(MailboxReader::trim);
    while (!waiters.isEmpty() && loop.now() - waiters.element().deadline >= 0) {
      waiters.remove().failed.accept(UNCONFIRMED);
    }
  }
}
