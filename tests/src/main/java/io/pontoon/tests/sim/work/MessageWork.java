package io.pontoon.tests.sim.work;

import io.pontoon.common.config.RouterConfig;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimProcess;
import io.pontoon.tests.sim.SimRouter;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Clients that publish and write, and clients that subscribe and cache. Each message, and each key
 * that is written, has a name of its own, so nothing that comes later can hide a loss. Judged:
 *
 * <ul>
 *   <li>what was sent and acknowledged during a subscription arrives, unless the connection ends
 *       first; even then there is no gap;
 *   <li>nothing arrives twice, out of its sender's order, though it was refused, or outside of a
 *       subscription;
 *   <li>a write that was pipelined before a message can be read when that arrives;
 *   <li>no client has a key in its cache as missing that was written;
 *   <li>no router disconnects anybody because nodes die or slots move.
 * </ul>
 */
final class MessageWork {
  /** One of each slot that matters; the first has the channels. */
  static final List<String> KEYS = List.of("", "{a}", "{b}", "{c}");

  private static final long MILLI = 1_000_000;
  private static final int FIRST_CLIENT = 2_000;
  private static final int SENDERS = 3;
  private static final int LISTENERS = 5;
  private static final String SET = "__keyevent@0__:set";
  private static final String EXPIRED = "__keyevent@0__:expired";

  /** Faults that leave the routers and their connections alone. */
  private static final Set<FaultKind> OF_NODES =
      FaultKind.parse(
          "kill,restart,hand-over,snapshot,move,slots,messages,users,search,packed-leaders,tiering");

  /** A way to subscribe, and the channel that it meets. */
  private record Topic(String prefix, String name, String channel) {}

  private static final List<Topic> TOPICS =
      List.of(
          new Topic("", "plain", "plain"),
          new Topic("P", "mat*", "matched"),
          new Topic("S", "{a}shard", "{a}shard"),
          new Topic("", SET, SET),
          new Topic("", EXPIRED, EXPIRED));

  /** A command, and what is known of its outcome. */
  private final class Call extends PendingCommand {
    long sentAt = Long.MAX_VALUE;
    long doneAt = Long.MAX_VALUE;
    boolean refused;
    Consumer<Reply> then = reply -> {};

    Call(String... words) {
      super(words);
    }

    Call then(Consumer<Reply> action) {
      then = action;
      return this;
    }

    boolean isDone() {
      return doneAt != Long.MAX_VALUE;
    }

    @Override
    public void sent() {
      sentAt = world.now();
    }

    @Override
    public void replied(Reply reply) {
      refused = reply.isError() && !reply.isIndeterminate();
      if (!reply.isError()) {
        doneAt = world.now();
        then.accept(reply);
      }
    }

    @Override
    public void lost() {
      // it may have been carried out
    }
  }

  /**
   * A message or an event that a call causes.
   *
   * @param sequence those of the same one arrive in the order of their numbers
   */
  private record Item(String channel, String text, String sequence, int number, Call call) {}

  /** One subscription of one connection. */
  private static final class Subscription {
    final Set<Item> received = new LinkedHashSet<>();
    Topic topic;
    long from;

    /** What was acknowledged before this time has to be there. */
    long completeUntil = Long.MAX_VALUE;
  }

  private final SimWorld world;
  private final Map<String, Item> items = new LinkedHashMap<>();
  private final List<Subscription> subscriptions = new ArrayList<>();
  private final List<Listener> listeners = new ArrayList<>();

  /** Checked when all outcomes are known. */
  private final List<Runnable> checks = new ArrayList<>();

  private boolean eventsAreOn;
  private boolean over;
  private int keys;
  private long judged;

  MessageWork(SimWorld world) {
    this.world = world;
  }

  List<SimClient> clients() {
    List<SimClient> clients = new ArrayList<>();
    for (int i = 0; i < SENDERS; i++) {
      clients.add(new SimClient(world, FIRST_CLIENT + i, new Sender(), 0.3, 30 * MILLI));
    }
    for (int i = 0; i < LISTENERS; i++) {
      listeners.add(new Listener());
      clients.add(
          new SimClient(world, FIRST_CLIENT + SENDERS + i, listeners.get(i), 0, 30 * MILLI));
    }
    return clients;
  }

  /** How many deliveries were owed. */
  long judged() {
    return judged;
  }

  private static String key(int number) {
    return KEYS.get(1 + number % 3) + number;
  }

  private void expect(String channel, String text, String sequence, Call call) {
    items.put(channel + " " + text, new Item(channel, text, sequence, items.size(), call));
  }

  private boolean wasSet(String key) {
    Item item = items.get(SET + " " + key);
    return item != null && item.call.isDone();
  }

  private final class Sender implements Work {
    @Override
    public SimProcess server(SimWorld in, SimRandom chance) {
      return in.router(chance);
    }

    @Override
    public List<PendingCommand> batch(SimClient client, int count) {
      if (!eventsAreOn) {
        return List.of(
            new Call("CONFIG", "SET", "notify-keyspace-events", "E$x")
                .then(ok -> eventsAreOn = true));
      }
      List<PendingCommand> calls = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        String text = "m" + items.size();
        if (client.chance().chance(0.5)) {
          text = key(keys);
          calls.add(write(client));
        }
        Topic topic = TOPICS.get(client.chance().below(3));
        Call publish =
            new Call(topic.prefix.equals("S") ? "SPUBLISH" : "PUBLISH", topic.channel, text);
        // Shard channels are ordered only within their slot.
        String sequence = topic.prefix.equals("S") ? topic.channel : "of ";
        expect(topic.channel, text, sequence + client.number(), publish);
        calls.add(publish);
      }
      return calls;
    }

    private Call write(SimClient client) {
      String key = key(keys++);
      Call call;
      switch (client.chance().below(4)) {
        case 0 -> {
          String other = key(keys++);
          call = new Call("MSET", key, "1", other, "1");
          expect(SET, key, key, call);
          expect(SET, other, other, call);
        }
        case 1 -> {
          call =
              new Call(
                  "SET", key + ":brief", "1", "PX", Long.toString(client.chance().between(1, 300)));
          expect(EXPIRED, key + ":brief", key, call);
        }
        default -> {
          call = new Call("SET", key, "1");
          expect(SET, key, key.substring(0, 3) + " of " + client.number(), call);
        }
      }
      return call;
    }
  }

  private final class Listener implements Work {
    private final Map<String, Subscription> current = new LinkedHashMap<>();
    private final Set<String> cachedAsMissing = new TreeSet<>();

    /** Keys that messages have told of. */
    private final ArrayDeque<String> announced = new ArrayDeque<>();

    private List<Item> received = new ArrayList<>();
    private boolean greeted;
    private boolean tracks;
    private boolean atRouter;
    private Call subscribing;

    @Override
    public SimProcess server(SimWorld in, SimRandom chance) {
      SimProcess server = chance.chance(0.5) ? in.server(chance) : in.router(chance);
      atRouter = server instanceof SimRouter;
      return server;
    }

    @Override
    public List<PendingCommand> batch(SimClient client, int count) {
      SimRandom chance = client.chance();
      Topic topic = chance.pick(TOPICS);
      if (!greeted) {
        return List.of(new Call("HELLO", "3").then(map -> greeted = true));
      }
      if (!tracks && chance.chance(0.3)) {
        String mode = chance.chance(0.3) ? "BCAST" : "NOLOOP";
        return List.of(new Call("CLIENT", "TRACKING", "ON", mode).then(ok -> tracks = true));
      }
      if (!current.containsKey(topic.channel)) {
        return List.of(subscribe(topic));
      }
      if (!topic.channel.startsWith("__") && chance.chance(0.05)) {
        return List.of(unsubscribe(topic));
      }
      List<PendingCommand> reads = new ArrayList<>(List.of(cache(chance), cache(chance)));
      while (!announced.isEmpty()) {
        reads.add(find(announced.remove()));
      }
      return reads;
    }

    private Call subscribe(Topic topic) {
      subscribing = new Call(topic.prefix + "SUBSCRIBE", topic.name);
      return subscribing.then(confirmation -> {
        Subscription subscription = new Subscription();
        subscription.topic = topic;
        subscription.from = world.now();
        subscriptions.add(subscription);
        current.put(topic.channel, subscription);
      });
    }

    /** At its deadline it is confirmed without the messages that are still under way. */
    private Call unsubscribe(Topic topic) {
      Call call = new Call(topic.prefix + "UNSUBSCRIBE", topic.name);
      long deadline = world.plan().routerConfig().get(RouterConfig.DEADLINE) * MILLI;
      return call.then(confirmation ->
          current.remove(topic.channel).completeUntil =
              areNodesAlone() && call.doneAt - call.sentAt < deadline / 2 ? call.sentAt : 0);
    }

    /** Reads a key that is being written, or will be soon. */
    private Call cache(SimRandom chance) {
      String key = key(Math.max(0, keys - 3 + chance.below(8)));
      return new Call("GET", key, chance.chance(0.3) ? "ANY" : "STRONG")
          .then(value -> {
            if (tracks && value.text() == null) {
              cachedAsMissing.add(key);
            }
          });
    }

    private Call find(String key) {
      return new Call("GET", key)
          .then(value ->
              checks.add(() ->
                  require(
                      value.text() != null || !wasSet(key), "a message before its write", key)));
    }

    @Override
    public boolean takesPush(Reply value) {
      if (value.kind() != '>' || value.elements().getFirst().text().endsWith("subscribe")) {
        return false;
      }
      List<Reply> parts = value.elements();
      if (parts.size() > 2) {
        receive(parts.get(parts.size() - 2).text(), parts.getLast().text());
      } else if (parts.getLast().elements() == null) {
        cachedAsMissing.clear();
      } else {
        parts
            .getLast()
            .elements()
            .forEach(key ->
                world
                    .coverage()
                    .count(RareEvent.CACHED_KEY_INVALIDATED, cachedAsMissing.remove(key.text())));
      }
      return true;
    }

    private void receive(String channel, String text) {
      require(current.containsKey(channel), "a message without a subscription", text);
      Item item = items.get(channel + " " + text);
      if (item != null) { // else an event of other clients
        require(current.get(channel).received.add(item), "a message twice", item);
        received.add(item);
        world.coverage().count(RareEvent.KEYSPACE_EVENT_RECEIVED, channel.startsWith("__"));
        world.coverage().count(RareEvent.SHARD_MESSAGE_RECEIVED, channel.startsWith("{"));
        if (!channel.startsWith("__") && text.startsWith("{")) {
          announced.add(text);
        }
      }
    }

    @Override
    public void disconnected(boolean byServer) {
      boolean excused =
          over || !atRouter || !areNodesAlone() || subscribing == null || !subscribing.isDone();
      require(!byServer || excused, "a subscriber is disconnected", current.keySet());
      current.values().forEach(subscription -> subscription.completeUntil = 0);
      current.clear();
      cachedAsMissing.clear();
      List<Item> all = received;
      checks.add(() -> checkOrder(all));
      received = new ArrayList<>();
      greeted = false;
      tracks = false;
    }
  }

  private boolean areNodesAlone() {
    return world.plan().faults().stream().allMatch(fault -> OF_NODES.contains(fault.kind()));
  }

  /** When all is well again. What is owed may take some more seconds: keys have yet to expire. */
  void judge() {
    long deadline = world.time() + 20_000 * MILLI;
    while (missing() != null && world.time() < deadline) {
      world.until(world.time() + 500 * MILLI);
    }
    SimFailure missing = missing();
    if (missing != null) {
      throw missing;
    }
    listeners.forEach(listener -> checkOrder(listener.received));
    checks.forEach(Runnable::run);
    over = true;
  }

  /** Null when all has arrived. */
  private SimFailure missing() {
    judged = 0;
    for (Subscription subscription : subscriptions) {
      Map<String, Integer> last = new HashMap<>();
      subscription.received.forEach(item -> last.merge(item.sequence, item.number, Math::max));
      for (Item item : items.values()) {
        boolean owed =
            item.channel.equals(subscription.topic.channel)
                && item.call.isDone()
                && item.call.sentAt > subscription.from
                && (item.call.doneAt < subscription.completeUntil
                    || item.number < last.getOrDefault(item.sequence, 0))
                && (!item.channel.equals(EXPIRED) || mustExpire(item.text));
        judged += owed ? 1 : 0;
        if (owed && !subscription.received.contains(item)) {
          return new SimFailure("a lost message", item.toString());
        }
      }
    }
    return listeners.stream()
        .flatMap(listener -> listener.cachedAsMissing.stream())
        .filter(this::wasSet)
        .findFirst()
        .map(key -> new SimFailure("a stale cache", key))
        .orElse(null);
  }

  private boolean mustExpire(String key) {
    return world.nemesis().keepsTime() && !world.evictions().has(key);
  }

  private static void checkOrder(List<Item> received) {
    Map<String, Integer> last = new HashMap<>();
    for (Item item : received) {
      require(!item.call.refused, "a refused message", item);
      if (item.call.isDone()) {
        require(item.number > last.getOrDefault(item.sequence, -1), "messages out of order", item);
        last.put(item.sequence, item.number);
      }
    }
  }

  private static void require(boolean holds, String kind, Object seen) {
    if (!holds) {
      throw new SimFailure(kind, seen.toString());
    }
  }
}
