package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import io.pontoon.tests.together.Access.Verb;
import io.pontoon.tests.together.PipelineHistory.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Generates pipelines of plain commands, scripts and transactions on shared keys, and the reads
 * that would show their writes out of order. Not thread-safe.
 */
@NullMarked
public final class Pipelines {
  /** Every key begins with one of these. */
  public static final List<String> TAGS = List.of("{p0}", "{p1}", "{p2}", "{p3}", "{p4}", "{p5}");

  private static final List<String> QUEUE_TAGS = TAGS.subList(0, 3);
  private static final int DEPTH_MAX = 30;

  /**
   * The members of the index key that each hash tag has. SORT sorts that key, and substitutes its
   * members into the GET patterns.
   */
  static final List<String> DIGITS = List.of("0", "1");

  private static final List<Integer> LEASE_MILLIS = List.of(3, 10, 30, 100, 300);
  private static final int RECENT_LEASES = 4;

  /**
   * The number of elements after which new lists and strings replace the old ones, so that none
   * grows long.
   */
  private static final int ELEMENTS_A_GENERATION = 300;

  private final PipelineHistory history;
  private final Channel channel;
  private final ToIntFunction<String> groupOfKey;
  private final PipelineScripts scripts = new PipelineScripts();
  private final Map<Connection, Set<String>> loaded = new HashMap<>();

  /** For each queue item or message, the writes that its pipeline made before it. */
  private final Map<String, List<Access>> preceding = new HashMap<>();

  /** The writes of the newest pipeline, in order. */
  private List<Access> newest = new ArrayList<>();

  /** The hash tags whose index key, the source of their SORT commands, is known to exist. */
  private final Set<String> indexed = new HashSet<>();

  /** For each tag, the keys with a TTL that were written last. */
  private final Map<String, List<String>> leases = new HashMap<>();

  private int elements;

  public Pipelines(PipelineHistory history, ToIntFunction<String> groupOfKey, Channel channel) {
    this.channel = channel;
    this.history = history;
    this.groupOfKey = groupOfKey;
  }

  /** A writer's next pipeline: the requests of each command or transaction. */
  public List<List<Request>> pipeline(Asker client, Connection by) {
    newest = new ArrayList<>();
    List<String> tags = narrow(client, TAGS, 15, 15);
    // Each pipeline has its own mix, so that long stretches of one kind occur too.
    int plain = client.pick(List.of(100, 90, 60, 30, 0));
    List<List<Request>> pipeline = new ArrayList<>();
    for (int i = client.below(client.percent(50) ? 6 : DEPTH_MAX); i >= 0; i--) {
      pipeline.add(client.percent(plain) ? plain(client, by, tags) : compound(client, by, tags));
    }
    return pipeline;
  }

  /** Begins a pipeline with the commands that create the missing indexes of these tags. */
  List<List<Request>> begin(List<String> sorted) {
    newest = new ArrayList<>();
    return new ArrayList<>(
        sorted.stream().filter(tag -> !isIndexed(tag)).map(this::createIndex).toList());
  }

  boolean isIndexed(String tag) {
    return indexed.contains(tag);
  }

  /**
   * Picks two hash tags: one that has a queue, and one from another group if there is such a tag.
   */
  List<String> tagsApart(Asker client) {
    String first = client.pick(QUEUE_TAGS);
    int group = groupOfKey.applyAsInt(first);
    List<String> apart = TAGS.stream().filter(tag -> groupOfKey.applyAsInt(tag) != group).toList();
    return List.of(first, apart.isEmpty() ? TAGS.getLast() : client.pick(apart));
  }

  /**
   * Returns a random subset of the hash tags. With a probability of {@code oneSlot} percent, it is
   * a single tag. With {@code oneGroup} percent, it is the tags of one group. Otherwise it is all
   * tags.
   */
  private List<String> narrow(Asker client, List<String> tags, int oneSlot, int oneGroup) {
    String one = client.pick(tags);
    int drawn = client.below(100);
    if (drawn < oneSlot) {
      return List.of(one);
    }
    int group = groupOfKey.applyAsInt(one);
    return drawn < oneSlot + oneGroup
        ? tags.stream().filter(tag -> groupOfKey.applyAsInt(tag) == group).toList()
        : tags;
  }

  private List<Request> plain(Asker client, Connection by, List<String> tags) {
    int kind = client.below(100);
    if (kind < 3) {
      return history.dequeue(by, item -> {}, "LPOP", queue(client.pick(QUEUE_TAGS)));
    }
    if (kind < 4) {
      return move(client, by, item -> {}, "0.005");
    }
    String tag = client.pick(tags);
    if (kind < 8 && !indexed.contains(tag)) {
      return createIndex(tag);
    }
    return history.command(by, kind < 8 ? sort(client, tag, tags) : single(client, tags));
  }

  /** A command on one key, which may be one that expires. */
  private Call single(Asker client, List<String> tags) {
    String tag = client.pick(tags);
    List<String> recent = recentLeases(tag);
    int kind = client.below(100);
    if (kind < 5) {
      return Call.plain(lease(client, tag));
    }
    return Call.plain(
        kind < 15 && !recent.isEmpty() ? getLease(client, recent) : access(client, tags));
  }

  List<String> recentLeases(String tag) {
    return leases.computeIfAbsent(tag, _ -> new ArrayList<>());
  }

  Access lease(Asker client, String tag) {
    List<String> recent = recentLeases(tag);
    recent.addFirst(tag + "lease" + elements);
    if (recent.size() > RECENT_LEASES) {
      recent.removeLast();
    }
    return write(Verb.LEASE, recent.getFirst(), client.pick(LEASE_MILLIS));
  }

  private static Access getLease(Asker client, List<String> recent) {
    return new Access(
        Verb.GET_LEASE, client.percent(60) ? recent.getFirst() : client.pick(recent), "");
  }

  Access publish() {
    return write(Verb.PUBLISH, channel.key());
  }

  Call script(Asker client, List<Access> accesses) {
    return scripts.script(client, accesses, new HashSet<>());
  }

  private List<Request> createIndex(String tag) {
    return new Deed() {
      @Override
      void done(List<Reply> replies) {
        indexed.add(tag);
      }
    }.alone("SADD", index(tag), DIGITS.get(0), DIGITS.get(1));
  }

  /**
   * Builds a SORT that reads strings through GET patterns, mostly in the slot of the sorted key and
   * sometimes in other slots.
   */
  private Call sort(Asker client, String tag, List<String> tags) {
    List<String> patterns = new ArrayList<>();
    for (int i = client.below(2); i >= 0; i--) {
      int kind = client.below(100);
      if (kind < 85) {
        patterns.add(strings(kind < 65 ? tag : client.pick(tags)) + "*");
      } else {
        patterns.add(strings("{p*}") + client.pick(DIGITS));
      }
    }
    return Call.sort(client.percent(50) ? "SORT" : "SORT_RO", index(tag), patterns);
  }

  Call sortWithinSlot(Asker client, String tag) {
    return Call.sort(
        client.percent(20) ? "SORT" : "SORT_RO", index(tag), List.of(strings(tag) + "*"));
  }

  /** Moves an item of a queue to a list that pipelines use, mostly within the queue's slot. */
  private List<Request> move(Asker client, Connection by, Consumer<String> onItem, String timeout) {
    String tag = client.pick(QUEUE_TAGS);
    String list = list(client, client.percent(70) ? tag : client.pick(TAGS));
    return history.move(by, onItem, queue(tag), list, timeout);
  }

  private List<Request> compound(Asker client, Connection by, List<String> all) {
    List<String> tags = narrow(client, all, 35, 25);
    int kind = client.below(100);
    if (kind < 50) {
      Set<String> sources = loaded.computeIfAbsent(by, connection -> new HashSet<>());
      return history.command(by, scripts.script(client, accesses(client, tags), sources));
    }
    if (kind < 65) {
      return history.command(by, multiKey(client, tags));
    }
    boolean withScripts = client.percent(35);
    List<Call> calls = new ArrayList<>();
    for (int i = client.below(4); i >= 0; i--) {
      if (withScripts && client.percent(50)) {
        calls.add(scripts.script(client, accesses(client, tags), new HashSet<>()));
      } else if (client.percent(5) && indexed.containsAll(tags)) {
        calls.add(sort(client, client.pick(tags), tags));
      } else {
        calls.add(client.percent(10) ? multiKey(client, tags) : single(client, tags));
      }
    }
    boolean watched = client.percent(8);
    List<Request> requests = new ArrayList<>();
    if (watched) {
      requests.addAll(watch(list(client, client.pick(tags))));
    }
    requests.addAll(history.transaction(by, calls, watched));
    return requests;
  }

  private static List<Request> watch(String key) {
    return new Deed() {
      @Override
      void done(List<Reply> replies) {
        // nothing to record: the transaction is recorded even if it is aborted
      }
    }.alone("WATCH", key);
  }

  private Call multiKey(Asker client, List<String> tags) {
    boolean reads = client.percent(50);
    List<Access> accesses = new ArrayList<>();
    for (int i = 1 + client.below(3); i >= 0; i--) {
      String tag = client.pick(tags);
      accesses.add(reads ? get(client, tag) : set(tag));
    }
    return reads ? Call.mget(accesses) : Call.mset(accesses);
  }

  private List<Access> accesses(Asker client, List<String> tags) {
    List<Access> accesses = new ArrayList<>();
    for (int i = client.below(3); i >= 0; i--) {
      accesses.add(access(client, tags));
    }
    return accesses;
  }

  private Access access(Asker client, List<String> tags) {
    String tag = client.pick(tags);
    int kind = client.below(100);
    if (kind < 15) {
      return new Access(Verb.LRANGE, list(client, tag), "");
    } else if (kind < 28) {
      return get(client, tag);
    } else if (kind < 42) {
      return write(Verb.APPEND, string(client, tag));
    } else if (kind < 50) {
      return set(tag);
    } else if (kind < 58) {
      return publish();
    } else if (kind < 70 && QUEUE_TAGS.contains(tag)) {
      return write(Verb.ENQUEUE, queue(tag));
    }
    return write(Verb.RPUSH, list(client, tag));
  }

  /** Reads the tag's string, or a key that has been set recently or is about to be. */
  private Access get(Asker client, String tag) {
    int near = Math.max(0, elements + 5 - client.below(20));
    return new Access(Verb.GET, client.percent(70) ? string(client, tag) : once(tag, near), "");
  }

  private Access set(String tag) {
    return write(Verb.SET, once(tag, elements));
  }

  Access write(Verb verb, String key) {
    return write(verb, key, 0);
  }

  private Access write(Verb verb, String key, int millis) {
    String element =
        String.format(Locale.ROOT, "e%0" + (Access.ELEMENT_WIDTH - 1) + "d", elements++);
    Access write = new Access(verb, key, element, millis);
    if (write.stores()) {
      newest.add(write);
    } else {
      preceding.put(element, List.copyOf(newest));
    }
    return write;
  }

  String list(Asker client, String tag) {
    return tag + "list" + elements / ELEMENTS_A_GENERATION + ":" + client.below(2);
  }

  String string(Asker client, String tag) {
    return strings(tag) + client.pick(DIGITS);
  }

  /** The name prefix of the tag's current strings. */
  private String strings(String tag) {
    return tag + "string" + elements / ELEMENTS_A_GENERATION + ":";
  }

  private static String index(String tag) {
    return tag + "index";
  }

  private static String once(String tag, int number) {
    return tag + "once" + number;
  }

  static String queue(String tag) {
    return tag + "queue";
  }

  /** Reads of some keys of the newest pipeline. */
  public List<List<Request>> observe(Asker client, Connection by) {
    return readBackwards(client, by, newest);
  }

  /** Reads of some keys that were written before this queue item or message. */
  public List<List<Request>> observe(Asker client, Connection by, String element) {
    return readBackwards(client, by, preceding.getOrDefault(element, List.of()));
  }

  /**
   * Reads the keys of these writes in reverse order. Once a read sees its write, all following
   * reads must see their earlier writes too.
   */
  private List<List<Request>> readBackwards(Asker client, Connection by, List<Access> writes) {
    List<List<Request>> reads = new ArrayList<>();
    for (int i = writes.size() - 1; i >= 0 && reads.size() < 6; i -= 1 + client.below(3)) {
      Access read = writes.get(i).readBack();
      Call call =
          client.percent(10)
              ? scripts.script(client, List.of(read), new HashSet<>())
              : Call.plain(read);
      reads.add(history.command(by, call));
    }
    return reads;
  }

  /** A blocking move, or a blocking pop of one queue or of all. */
  public List<Request> blockingPop(Asker client, Connection by, Consumer<String> onItem) {
    if (client.percent(50)) {
      return move(client, by, onItem, "0.3");
    }
    List<String> words = new ArrayList<>(List.of("BLPOP"));
    List<String> tags = client.percent(50) ? List.of(client.pick(QUEUE_TAGS)) : QUEUE_TAGS;
    tags.forEach(tag -> words.add(queue(tag)));
    words.add("0.3");
    return history.dequeue(by, onItem, words.toArray(String[]::new));
  }

  /** One read of each key that was written and of each queue. A read that fails is sent again. */
  public List<Request> finalReads(Connection by) {
    return Stream.concat(
            history.readBacks().stream().map(read -> history.command(by, Call.plain(read))),
            QUEUE_TAGS.stream()
                .map(tag -> history.dequeue(by, item -> {}, "LRANGE", queue(tag), "0", "-1")))
        .map(List::getFirst)
        .toList();
  }
}
