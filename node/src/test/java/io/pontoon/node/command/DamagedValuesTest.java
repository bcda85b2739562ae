package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.rdb.RdbTarget;
import io.pontoon.common.rdb.RdbWriter;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.command.key.KeyspaceCheck;
import io.pontoon.node.replica.machine.KeyExport;
import io.pontoon.node.store.Damage;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.KeyspaceChecks;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.check.Finding;
import io.pontoon.node.store.memory.NativeMemory;
import io.pontoon.node.store.staging.MovedValues;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Executes every row of the command table on damaged values of every type, on two replicas. Nothing
 * may throw or hang, the replicas must agree, and healthy keys must stay as they are.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("integration")
class DamagedValuesTest {
  private static final int COMMANDS = Integer.getInteger("damage.commands", 240);
  private static final int COMMANDS_OF_ROUND = 40;
  private static final long SEED = Long.getLong("damage.seed", 1);
  private static final String BYSTANDER = "{k}bystander";
  private static final String OTHER = "{k}other";
  private static final Set<String> NAMES =
      Set.of("member", "element", "item", "pivot", "consumer", "string", "prefix");
  private static final Set<String> POSITIONS =
      Set.of("index", "start", "stop", "end", "count", "timestamp", "from", "to", "score");

  /** The pages of all samples, used to overwrite a page with another value's content. */
  private static final List<List<Damage.Page>> FOREIGN = new ArrayList<>();

  private final SplittableRandom random = new SplittableRandom(SEED);
  private final Limits limits = new Limits(1 << 20, 1 << 20, 4 << 20);
  private final Store store = new Store(limits, new Keyspace(1));
  private final Store replica = new Store(limits, new Keyspace(2));
  private final CommandSampler sampler = new CommandSampler(random, "{k}", () -> store.now);
  private final long start = store.now;
  private boolean isOldEntry;
  private int refusals;

  static List<PagedSample> samples() {
    return PagedSample.all();
  }

  @BeforeAll
  static void collectPages() {
    for (PagedSample sample : samples()) {
      try (Store donor = new Store()) {
        donor.seed = 77_777;
        sample.fill().accept(donor);
        FOREIGN.add(Damage.pages(donor.keyspace, "k"));
      }
    }
  }

  @AfterEach
  void close() {
    onBoth(each -> each.keyspace.close());
  }

  private void onBoth(Consumer<Store> action) {
    action.accept(store);
    action.accept(replica);
  }

  private static void freePages(Store in) {
    in.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
  }

  @ParameterizedTest
  @MethodSource("samples")
  void everyCommandEndsAlikeOnAllReplicas(PagedSample sample) {
    onBoth(sample.fill());
    List<Damage.Page> pages = Damage.pages(store.keyspace, "k");
    onBoth(each -> each.run("COPY", "k", BYSTANDER));
    onBoth(each -> each.run("COPY", "k", OTHER));
    sampler.prefer((row, argument) -> word(row, argument.type(), argument.name()));
    long id = pageId();
    List<CommandSpec> rows = new ArrayList<>();
    damageAnew(pages);
    for (CommandSpec row : CommandSampler.dataRows(Store.TABLE)) {
      // A flush cannot be undone, so the test of removals covers it instead.
      if (row.hasKeys() || !row.isWrite()) {
        execute(sampler.next(row));
        boolean isOfType = row.group().equals(sample.group()) || row.name().matches("dump|sort");
        rows.addAll(
            Collections.nCopies(isOfType ? 20 : row.group().equals("generic") ? 1 : 0, row));
        if (pageId() != id) {
          damageAnew(pages);
        }
      }
    }
    for (int i = 0; i < COMMANDS; i++) {
      if (pageId() != id || i % COMMANDS_OF_ROUND == 0) {
        damageAnew(pages);
      }
      execute(sampler.next(rows.get(random.nextInt(rows.size()))));
    }
    damageAnew(pages);
    assertTrue(refusals > 0, "no command met the damage");
  }

  /** The value's page ID; 0 if the key is gone or has no pages. */
  private long pageId() {
    Keyspace keyspace = store.keyspace;
    long entry = Damage.entry(keyspace, "k");
    boolean isPaged = entry != Keyspace.ABSENT && Pages.isPaged(keyspace, entry);
    return isPaged ? NativeMemory.getLong(keyspace.valueAddress(entry) + Pages.ID) : 0;
  }

  /**
   * Checks the effects of the commands that ran on the damaged value, and undoes those commands.
   * Then damages the value in a new way.
   */
  private void damageAnew(List<Damage.Page> pages) {
    if (store.keyspace.journals().isUndoable()) {
      onBoth(each -> each.sweep("k"));
      assertEquals(store.keyspace.digest(), replica.keyspace.digest());
      assertOnlyNamedKeysAreDamaged();
      onBoth(each -> each.keyspace.journals().undo());
    }
    long now = start + (random.nextBoolean() ? 0 : 1200);
    int version = ClusterVersion.UNIQUE_PAGE_IDS - random.nextInt(2);
    onBoth(each -> {
      each.now = now;
      each.atClusterVersion(version);
      each.keyspace.journals().begin();
    });
    isOldEntry = version < ClusterVersion.UNIQUE_PAGE_IDS;
    damage(pages, random.nextInt(3));
  }

  private String word(CommandSpec row, String type, String name) {
    if (type.equals("key")) {
      // A command that overwrites its key is given the damaged key less often, because overwriting
      // removes the damage.
      boolean replaces =
          row.isWrite()
              && (name.equals("destination") || row.group().matches("generic|string|bitmap"));
      return random.nextInt(8) < (replaces ? 3 : 7) ? "k" : replaces ? "{k}new" : OTHER;
    } else if (NAMES.contains(name) || name.equals("field")) {
      return (name.equals("field") ? "f" : "v") + random.nextInt(random.nextBoolean() ? 9 : 1200);
    } else if (POSITIONS.contains(name) && random.nextBoolean()) {
      return (row.group().equals("stream") && !name.equals("count") ? "1-" : "")
          + random.nextInt(600);
    }
    return null;
  }

  private void damage(List<Damage.Page> pages, int extent) {
    int count = extent == 0 ? 1 : 1 + random.nextInt(extent == 1 ? 4 : pages.size());
    int kind = random.nextInt(6);
    List<Damage.Page> donor = kind == 1 ? pages : FOREIGN.get(random.nextInt(FOREIGN.size()));
    for (int i = 0; i < count; i++) {
      Damage.Page page = pages.get(random.nextInt(pages.size()));
      byte[] content =
          switch (kind) {
            case 0 -> null;
            case 1, 2, 3 -> donor.get(random.nextInt(donor.size())).content();
            case 4 -> Arrays.copyOf(page.content(), random.nextInt(page.content().length + 1));
            default -> withChangedByte(page.content());
          };
      onBoth(each -> {
        page.remove(each.keyspace);
        if (content != null) {
          page.replace(each.keyspace, content);
        }
      });
    }
  }

  private byte[] withChangedByte(byte[] content) {
    byte[] changed = content.clone();
    if (changed.length > 0) {
      int at = random.nextInt(random.nextBoolean() ? Math.min(24, changed.length) : changed.length);
      changed[at] = (byte) (random.nextBoolean() ? -1 : random.nextInt());
    }
    return changed;
  }

  private String execute(List<String> words) {
    byte[][] command = words.stream().map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
    byte[] reply;
    try {
      reply = store.runRaw(command);
    } catch (RuntimeException | AssertionError thrown) {
      throw new AssertionError(words + " has thrown", thrown);
    }
    String text = new String(reply, ISO_8859_1);
    // An old log entry must replay exactly as it first ran. So a write in such an entry may still
    // reply with a wrong element count.
    boolean mayMiscount =
        isOldEntry && !Store.TABLE.find(words.getFirst()).has(CommandSpec.Flag.READONLY);
    assertTrue(mayMiscount || Replies.isOne(reply), () -> words + " has a malformed reply");
    // Local reads leave different stale bytes in each replica's buffers.
    replica.keyspace.memory().shrinkBuffers();
    String other = new String(replica.runRaw(command), ISO_8859_1);
    if (words.contains("k")) {
      assertTrue(text.equals(other), () -> words + " has different replies");
    }
    refusals += text.contains("is damaged") && text.contains("pontoon check") ? 1 : 0;
    return text;
  }

  /** COPY and RENAME can pass damage on, but only to keys that they name. */
  private void assertOnlyNamedKeysAreDamaged() {
    for (Finding finding : KeyspaceCheck.run(store.keyspace)) {
      assertTrue(
          finding.kind() != Finding.Kind.BOOKKEEPING && !finding.key().equals(BYSTANDER),
          finding::toString);
    }
  }

  @ParameterizedTest
  @MethodSource("samples")
  void everyWayOfRemovalLeavesHealthyKeysIntact(PagedSample sample) {
    sample.fill().accept(store);
    List<Damage.Page> pages = Damage.pages(store.keyspace, "k");
    store.run("COPY", "k", BYSTANDER);
    String healthy = store.run("DUMP", BYSTANDER);
    List<Runnable> removals =
        List.of(
            () -> assertEquals(":1", store.run("DEL", "k")),
            () -> assertEquals(":1", store.run("UNLINK", "k")),
            () -> assertEquals("+OK", store.run("SET", "k", "v", "PXAT", "1")),
            () -> store.evict("k"),
            this::expire);
    for (int i = 0; i < 2 * removals.size(); i++) {
      store.keyspace.journals().begin();
      for (Damage.Page page : pages) {
        page.replace(store.keyspace, FOREIGN.get(i).getLast().content());
        if (i % 2 == 0) {
          page.remove(store.keyspace);
        }
      }
      removals.get(i / 2).run();
      freePages(store);
      assertEquals(1, store.keyspace.size());
      assertEquals(healthy, store.run("DUMP", BYSTANDER));
      assertEquals(List.of(), unlessLeaked(KeyspaceCheck.run(store.keyspace), sample));
      store.keyspace.journals().undo();
    }
    pages.getFirst().remove(store.keyspace);
    assertEquals("+OK", store.run("FLUSHALL"));
    KeyspaceChecks.assertSound(store.keyspace);
  }

  /**
   * Filters out the findings of leaked pages if the sample is the hash with expiring fields. That
   * hash stores its expiry times in pages, and only their root page records how many there are.
   * Damage to the root page therefore leaks the other pages.
   */
  private static List<Finding> unlessLeaked(List<Finding> findings, PagedSample sample) {
    return findings.stream()
        .filter(each ->
            each.kind() != Finding.Kind.LEAKED_PAGES || !sample.name().equals("expiring fields"))
        .toList();
  }

  private void expire() {
    assertEquals(":1", store.run("PEXPIRE", "k", "1"));
    store.now += 2;
    store.sweep("k");
    store.now -= 2;
  }

  @ParameterizedTest
  @MethodSource("samples")
  void aDamagedValueMovesAndIsLeftOutOfBackups(PagedSample sample) {
    sample.fill().accept(store);
    Damage.pages(store.keyspace, "k").stream()
        .filter(page -> page.number() < 30)
        .forEach(page -> page.remove(store.keyspace));
    store.run("SET", BYSTANDER, "v");
    byte[] key = "k".getBytes(ISO_8859_1);

    ByteWriter moved = new ByteWriter(256);
    assertTrue(
        new MovedValues(store.keyspace).write(Damage.entry(store.keyspace, "k"), 1 << 24, moved));
    new MovedValues(replica.keyspace)
        .put(key, new ByteReader(moved.array(), 0, moved.length()), random::nextLong);
    assertEquals("k", KeyspaceCheck.run(replica.keyspace).getFirst().key());

    RdbWriter dump = new RdbWriter((_, _, _) -> {}, RdbTarget.DEFAULT);
    KeyExport export = new KeyExport(dump, store.now + 1200, 0);
    export.writeSlot(store.keyspace, store.keyspace.rules().slot(key));
    assertEquals(1, export.count());
    assertTrue(
        dump.damage().getFirst().contains("key \"k\" in database 0"), dump.damage()::toString);
  }

  @Test
  void theSweepGivesUpOnTheFieldsOfADamagedHash() {
    for (int n = 0; n < 600; n++) {
      store.run("HSETEX", "k", "PX", "100", "FIELDS", "1", "f" + n, "v");
    }
    Damage.pages(store.keyspace, "k").forEach(page -> page.remove(store.keyspace));
    store.now += 200;

    store.sweep("k");

    assertEquals(0, store.keyspace.expiry().expired(store.now, 10, _ -> {}));
    assertTrue(store.run("HGETALL", "k").startsWith("-ERR the key \"k\" is damaged"));
  }

  @Test
  void aFailedCommandKeepsItsOtherKeysAndNoDraft() {
    for (int n = 0; n < 600; n++) {
      store.run("SADD", "k", "v" + n);
      store.run("ZADD", "z", "1", "v" + n);
    }
    Damage.pages(store.keyspace, "k").getLast().remove(store.keyspace);
    store.run("SADD", OTHER, "kept");

    assertTrue(store.run("SUNIONSTORE", OTHER, "k").contains("is damaged"));
    assertTrue(store.run("ZUNIONSTORE", OTHER, "2", "z", "k").contains("is damaged"));
    Damage.pages(store.keyspace, "k").forEach(page -> page.remove(store.keyspace));
    assertTrue(store.run("SMOVE", OTHER, "k", "kept").contains("is damaged"));

    assertEquals("*1 $4 kept", store.run("SMEMBERS", OTHER));
    assertFalse(store.run("DEL", "k").startsWith("-"));
    KeyspaceChecks.assertSound(store.keyspace);
  }
}
