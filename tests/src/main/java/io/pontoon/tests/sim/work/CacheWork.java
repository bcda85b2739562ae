package io.pontoon.tests.sim.work;

import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.SimWorld;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.FaultKind;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.RareEvent;
import io.pontoon.tests.sim.base.Reply;
import io.pontoon.tests.sim.base.SimFailure;
import io.pontoon.tests.sim.base.SimRandom;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A client that keeps a cache under memory pressure. Only it uses its keys, so it knows what each
 * holds: the last acknowledged value, whatever was refused since, or nothing if a leader has
 * evicted the key since. A volatile policy must spare a key that has lost its TTL.
 */
@NullMarked
final class CacheWork implements Work {
  private static final int FIRST_CLIENT = 10_000;
  private static final int CLIENTS = 2;
  private static final long THINK_NANOS = 40_000_000;
  private static final int KEYS = 60;
  private static final String PADDING = "c".repeat(500);

  /** A TTL of ten days, which is longer than any jump of a wall clock. */
  private static final String TTL_SECONDS = "864000";

  private final SimWorld world;
  private final boolean mayEvictAnyKey;
  private final String prefix;
  private final List<Key> keys = new ArrayList<>();
  private int serial;

  private final class Key {
    final String name = prefix + serial++;
    @Nullable String value;
    boolean hasTtl;

    /** When the last command that wrote the key was sent. */
    long writtenAt;

    /** Whether a write with an unknown outcome may still change it. */
    boolean isInDoubt;
  }

  private CacheWork(SimWorld world, int number) {
    this.world = world;
    this.mayEvictAnyKey = world.plan().has(FaultKind.ALLKEYS_EVICTION);
    this.prefix = "cache" + number + ":";
    for (int i = 0; i < KEYS; i++) {
      keys.add(new Key());
    }
  }

  static List<SimClient> clients(SimWorld world) {
    List<SimClient> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(
          new SimClient(world, FIRST_CLIENT + i, new CacheWork(world, i), 0.3, THINK_NANOS));
    }
    return clients;
  }

  @Override
  public List<PendingCommand> batch(SimClient client, int count) {
    keys.replaceAll(key -> key.isInDoubt ? new Key() : key);
    SimRandom random = client.chance();
    List<PendingCommand> commands = new ArrayList<>();
    for (int i = 0, first = random.below(KEYS); i < count; i++) {
      Key key = keys.get((first + i) % KEYS);
      int kind = random.below(10);
      if (kind < 4) {
        commands.add(new Command(key, "GET", key.name));
      } else if (kind < 8) {
        commands.add(new Command(key, "SET", key.name, serial++ + PADDING, "EX", TTL_SECONDS));
      } else if (kind < 9) {
        commands.add(new Command(key, "SET", key.name, serial++ + PADDING));
      } else {
        commands.add(new Command(key, "GETEX", key.name, "PERSIST"));
      }
    }
    return commands;
  }

  private final class Command extends PendingCommand {
    private final Key key;

    Command(Key key, String... words) {
      super(words);
      this.key = key;
    }

    @Override
    public void sent() {
      // Sending changes nothing; only the command's outcome does.
    }

    @Override
    public void replied(Reply reply) {
      if (reply.isIndeterminate()) {
        lost();
      } else if (reply.isError()) {
        if (!world.isRefusal(reply) && !reply.text().startsWith("TRYAGAIN")) {
          throw new SimFailure("unexpected error", words()[0] + " " + key.name + " got " + reply);
        }
      } else if (words()[0].equals("SET")) {
        key.value = words()[2];
        key.hasTtl = words().length > 3;
        key.writtenAt = sentAt();
      } else {
        found(reply.text());
      }
    }

    private void found(@Nullable String value) {
      if (value != null && !value.equals(key.value)) {
        throw new SimFailure(
            "a wrong cache entry", key.name + " has value " + value.replace(PADDING, ""));
      }
      if (value == null && key.value != null) {
        if (!world.evictions().hasSince(key.name, key.writtenAt)) {
          throw new SimFailure("a lost cache entry", key.name + " is gone without an eviction");
        }
        if (!key.hasTtl && !mayEvictAnyKey && !world.evictions().ignoredTtl(key.name)) {
          throw new SimFailure("a wrong eviction", key.name + " was evicted, and had no TTL");
        }
        world.coverage().count(RareEvent.READ_OF_EVICTED_KEY, true);
        world.coverage().count(RareEvent.EVICTION_OF_KEY_WITHOUT_TTL, !key.hasTtl);
      }
      key.value = value;
      key.hasTtl &= words()[0].equals("GET");
    }

    @Override
    public void lost() {
      key.isInDoubt |= !words()[0].equals("GET");
    }
  }
}
