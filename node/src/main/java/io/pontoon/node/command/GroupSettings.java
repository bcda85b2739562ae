package io.pontoon.node.command;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.command.option.Standby;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.StreamProducers;
import io.pontoon.node.transaction.Transactions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The cluster's settings as one group's log has brought them: a part of the replicated state, so
 * that all replicas change over between the same two commands. A transaction that was prepared
 * before a change is committed under the settings that it was tried with, since its client has had
 * the replies.
 *
 * <p>Not thread-safe: owned by the lane of its group.
 */
public final class GroupSettings {
  /** The settings of a part that was prepared before a change. */
  private record Earlier(Transactions.Id part, ClusterSettings settings) {}

  private record Encoded(ClusterSettings newest, List<Earlier> earlier) {}

  private final Keyspace keyspace;
  private final GrowthLimit growth;
  private final IndexDefinitions indexes = new IndexDefinitions();
  private final TreeMap<Transactions.Id, ClusterSettings> earlier = new TreeMap<>();
  private ClusterSettings newest = ClusterSettings.DEFAULTS;
  private ClusterSettings current = newest;
  private long defaultExpiryMillis;
  private long cuckooLayersMax = current.number("cf-max-expansions");
  private Optional<StreamProducers.State> streamLimits = Optional.empty();
  private RedisVersion redisVersion = RedisVersion.of(current);
  private int entryVersion = ClusterVersion.CURRENT;
  private boolean extendedCommands = true;
  private boolean moduleTypes = true;
  private boolean followsRedis8 = true;
  private boolean followsVersion10 = true;
  private boolean followsVersion11 = true;

  /** False until the first entry or snapshot, because only they tell what the cluster announces. */
  private boolean knowsRedisVersion;

  public GroupSettings(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.growth = new GrowthLimit(keyspace);
  }

  public static void bind(Binder binder, CommandTable table) {
    binder.bind(table.internal("settings_revision"), x -> x.reply.integer(x.settings().revision()));
  }

  /** What the command at hand goes by. The same object until they are others. */
  public ClusterSettings current() {
    return current;
  }

  /** Whether a batch with this stamp was sent for a run that no longer may write to the standby. */
  public boolean isFenced(long stamp) {
    return stamp != 0
        && newest
            .find(Standby.STAMP_SETTING)
            .filter(own -> Long.parseLong(own) != stamp)
            .isPresent();
  }

  /** A cuckoo filter with so many sub-filters takes no more items. */
  public long cuckooLayersMax() {
    return cuckooLayersMax;
  }

  /** When a string expires that is set at {@code now} without an expiry of its own. */
  public long defaultExpireAt(long now) {
    return defaultExpiryMillis == 0 ? Keyspace.NO_EXPIRY : now + defaultExpiryMillis;
  }

  /**
   * The cluster version at which the current log entry was proposed. A read sees the value of the
   * last applied entry, which a snapshot does not hold, so only writes may depend on it.
   */
  public int entryVersion() {
    return entryVersion;
  }

  /** What the writes of the current entry may add. */
  public GrowthLimit growth() {
    return growth;
  }

  /** See {@link ClusterVersion#CONSTANT_CHARGES}. */
  public boolean hasConstantCharges() {
    return entryVersion >= ClusterVersion.CONSTANT_CHARGES;
  }

  /** See {@link ClusterVersion#MOVING_WATCHES}. */
  public boolean movesWatches() {
    return entryVersion >= ClusterVersion.MOVING_WATCHES;
  }

  public void entryVersion(int version) {
    entryVersion = version;
    knowsRedisVersion = true;
    extendedCommands = version >= ClusterVersion.EXTENDED_COMMANDS;
    moduleTypes = version >= ClusterVersion.MODULE_TYPES;
    followsRedis8 = version >= ClusterVersion.REDIS_8;
    followsVersion10(version >= ClusterVersion.UNIQUE_PAGE_IDS);
    followsVersion11 = version >= ClusterVersion.STREAM_NODE_BYTES;
  }

  /**
   * Whether an existing write command may accept options and payloads that cluster version 5
   * rejects. Each log entry says so itself, so old entries replay as they did and replicas of two
   * builds agree. A read sees the value of the last applied entry and should not depend on it.
   */
  public boolean extendedCommands() {
    return extendedCommands;
  }

  public void extendedCommands(boolean allowed) {
    extendedCommands = allowed;
  }

  /** As {@link #extendedCommands}, for the payloads of module types and cluster version 8. */
  public boolean moduleTypes() {
    return moduleTypes;
  }

  public void moduleTypes(boolean allowed) {
    moduleTypes = allowed;
  }

  /**
   * See {@link ClusterVersion#REDIS_8}. Unlike {@link #entryVersion}, it stays as it was for a part
   * that is prepared before an upgrade and committed after it.
   */
  public boolean followsRedis8() {
    return followsRedis8;
  }

  public void followsRedis8(boolean follows) {
    followsRedis8 = follows;
  }

  /**
   * Whether the commands that release 0.5.0 had give the results of Redis 8.8, and not those of
   * that release. From {@link ClusterVersion#ANNOUNCED_REPLIES} on, the announced version decides.
   */
  public boolean repliesAsRedis8() {
    boolean keepsRedis7 =
        followsVersion10 && knowsRedisVersion && redisVersion == RedisVersion.V7_4;
    return followsRedis8 && !keepsRedis7;
  }

  /**
   * As {@link #followsRedis8}, for the rules of cluster version 10. They are:
   *
   * <ul>
   *   <li>page IDs are unique, and the random seeds of commands are independent;
   *   <li>a script that is undone, or a transaction that only reads a value, fails no watch;
   *   <li>a read of a whole group waits for transactions, and checks its slots again;
   *   <li>{@code MEMORY USAGE} samples more pages, and the counts of large values are verified;
   *   <li>the replies and compactions of time series, and the merges of digests;
   *   <li>{@code SMOVE} checks its destination first, and {@code SET} names a wrong positional TTL;
   *   <li>a trial skips a change that no later command of its part can see.
   * </ul>
   */
  public boolean followsVersion10() {
    return followsVersion10;
  }

  public void followsVersion10(boolean follows) {
    followsVersion10 = follows;
    keyspace.uniquePageIds(follows);
  }

  /** As {@link #followsRedis8}, for the rules of cluster version 11. */
  public boolean followsVersion11() {
    return followsVersion11;
  }

  public void followsVersion11(boolean follows) {
    followsVersion11 = follows;
  }

  /**
   * Whether all work of a command counts. That decides only which commands are deferred to a later
   * entry, so a prepared transaction has the same result under either rule.
   */
  public boolean countsAllWork() {
    return entryVersion >= ClusterVersion.COUNTED_WORK;
  }

  /** See {@link ClusterVersion#UNBROKEN_RUNS}. */
  public boolean hasUnbrokenRuns() {
    return entryVersion >= ClusterVersion.UNBROKEN_RUNS;
  }

  /** See {@link ClusterVersion#CONSUMER_TURNS}. */
  public boolean givesConsumersTurns() {
    return entryVersion >= ClusterVersion.CONSUMER_TURNS;
  }

  /** The limits for a stream's first idempotent producer; empty until one of them is set. */
  public Optional<StreamProducers.State> streamLimits() {
    return streamLimits;
  }

  public void streamLimits(Optional<StreamProducers.State> limits) {
    streamLimits = limits;
  }

  public RedisVersion redisVersion() {
    return redisVersion;
  }

  public void redisVersion(RedisVersion announced) {
    redisVersion = announced;
    knowsRedisVersion = true;
  }

  public IndexDefinitions indexes() {
    return indexes;
  }

  /** The newest settings in the log. */
  public ClusterSettings newest() {
    return newest;
  }

  /** The newest settings among those that {@link #write} has written. */
  public static ClusterSettings newestOf(byte[] bytes) {
    return bytes.length == 0
        ? ClusterSettings.DEFAULTS
        : MessageCodec.decode(Encoded.class, bytes).newest;
  }

  /** Of the newest settings in the log. */
  public long revision() {
    return newest.revision();
  }

  /** Applies settings from the log, unless newer ones came before them. */
  public void change(ClusterSettings next, Transactions transactions) {
    if (next.supersedes(newest)) {
      earlier.keySet().removeIf(id -> transactions.part(id) == null);
      transactions.parts().forEach(part -> earlier.putIfAbsent(part.id(), newest));
      newest = next;
      useNewest();
    }
  }

  /** Commands go by the settings under which this part began, until {@link #useNewest}. */
  public void useThoseOf(Transactions.Id part) {
    use(earlier.getOrDefault(part, newest));
  }

  public void useNewest() {
    use(newest);
  }

  private void use(ClusterSettings settings) {
    if (settings != current) {
      current = settings;
      keyspace.configure(settings);
      redisVersion = RedisVersion.of(settings);
      cuckooLayersMax = settings.number("cf-max-expansions");
      defaultExpiryMillis = settings.number("default-expiry") * 1000;
      streamLimits =
          settings
              .find("stream-idmp-duration")
              .or(() -> settings.find("stream-idmp-maxsize"))
              .map(_ ->
                  StreamProducers.State.DEFAULT.withLimits(
                      settings.number("stream-idmp-duration"),
                      settings.number("stream-idmp-maxsize")));
    }
  }

  /** For snapshots and checksums; no bytes as long as nothing was set. */
  public byte[] write() {
    List<Earlier> parts = new ArrayList<>();
    earlier.forEach((id, settings) -> parts.add(new Earlier(id, settings)));
    return revision() == 0 ? new byte[0] : MessageCodec.encode(new Encoded(newest, parts));
  }

  /** Takes over what {@link #write} has written. */
  public void read(byte[] bytes) {
    Encoded encoded =
        bytes.length == 0
            ? new Encoded(ClusterSettings.DEFAULTS, List.of())
            : MessageCodec.decode(Encoded.class, bytes);
    earlier.clear();
    encoded.earlier.forEach(each -> earlier.put(each.part, each.settings));
    newest = encoded.newest;
    knowsRedisVersion = true;
    useNewest();
  }
}
