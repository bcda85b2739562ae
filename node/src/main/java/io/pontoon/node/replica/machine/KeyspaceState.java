package io.pontoon.node.replica.machine;

import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.node.blocked.BlockedCommands;
import io.pontoon.node.command.GroupSettings;
import io.pontoon.node.command.ScriptClock;
import io.pontoon.node.command.ScriptSources;
import io.pontoon.node.command.Uploads;
import io.pontoon.node.command.Watches;
import io.pontoon.node.message.Mailboxes;
import io.pontoon.node.migration.SlotStateMachine;
import io.pontoon.node.replica.batch.Allowance;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.replica.batch.Sessions;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.DigestChain;
import io.pontoon.node.transaction.Transactions;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The replicated parts of a data group, and their place in snapshots and digests. */
@NullMarked
final class KeyspaceState {
  final Keyspace keyspace;
  final Sessions sessions;
  final GroupSettings settings;
  final SlotStateMachine slots;
  final Mailboxes mailboxes;
  final Transactions transactions;
  final Watches watches = new Watches();
  final BlockedCommands blocked = new BlockedCommands();
  final ScriptSources scripts = new ScriptSources();
  final ScriptClock scriptClock = new ScriptClock();
  final Uploads uploads = new Uploads();

  /** The log's time, in ms. */
  long stamp;

  /** Whether the current entry has the rules of {@link ClusterVersion#STABLE_WAITS}. */
  private boolean stableWaits;

  private KeyspaceSnapshot.@Nullable Loader loader;

  KeyspaceState(Keyspace keyspace, Sessions sessions, boolean slotsAtFirst) {
    this.keyspace = keyspace;
    this.sessions = sessions;
    this.transactions = new Transactions(keyspace::rules);
    this.settings = new GroupSettings(keyspace);
    this.slots = new SlotStateMachine(keyspace, slotsAtFirst);
    this.mailboxes = slots.mailboxes();
    keyspace.memory().sparePages(id -> transactions.open() != null || transactions.hasStaged(id));
  }

  /** Adopts an entry's time and version flags. Returns the ms since the previous entry. */
  long beginEntry(LogPayload.Reader entry) {
    long elapsed = Math.max(0, entry.stamp() - stamp);
    stamp += elapsed;
    stableWaits = entry.clusterVersion() >= ClusterVersion.STABLE_WAITS;
    settings.entryVersion(entry.clusterVersion());
    watches.stable(stableWaits);
    blocked.stable(stableWaits);
    transactions.strict(stableWaits);
    if (stableWaits) {
      transactions.locks().resetIfIdle();
    }
    return elapsed;
  }

  /**
   * Advances log time to that of a group from which keys have arrived. The jump does not count
   * towards routers' timeouts.
   */
  void leapTo(long later) {
    if (later > stamp) {
      postpone(stableWaits ? later - stamp : 0);
      stamp = later;
    }
  }

  /**
   * Extends the timeouts of the state that the group keeps for routers by {@code millis}, a period
   * in which they could not reach the group.
   */
  void postpone(long millis) {
    if (millis > 0) {
      sessions.postpone(millis);
      blocked.postpone(millis);
      transactions.postpone(millis);
    }
  }

  long usedBytes() {
    return keyspace.memory().usedBytes()
        + sessions.bytes()
        + watches.bytes()
        + blocked.bytes()
        + scripts.bytes()
        + uploads.bytes()
        + slots.rules().bytes()
        + transactions.bytes();
  }

  long heapBytes() {
    return sessions.heapBytes()
        + watches.bytes()
        + blocked.bytes()
        + scripts.bytes()
        + mailboxes.noticeBytes()
        + transactions.bytes();
  }

  /**
   * Sets the memory limits for the following commands, and drops watches and cached scripts that
   * exceed them.
   */
  void allow(Allowance allowance) {
    watches.trimTo(allowance.heapBytes());
    scripts.trimTo(allowance.heapBytes());
    blocked.allow(allowance.heapBytes());
    mailboxes.allow(allowance.heapBytes());
    transactions.allow(allowance.heapBytes());
    uploads.allow(allowance.uploadBytes());
    settings.growth().allow(allowance.room());
  }

  /**
   * Encodes the state other than keys and sessions.
   *
   * @param replies whether to include late replies that may differ between replicas
   */
  private List<byte[]> parts(boolean replies) {
    return parts(slots.table().write(), scripts.write(), replies);
  }

  private List<byte[]> parts(byte[] ownership, byte[] sources, boolean replies) {
    return KeyspaceSnapshot.parts(
        ownership,
        watches.write(),
        blocked.write(replies),
        transactions.isEmpty() ? new byte[0] : transactions.write(),
        settings.write(),
        mailboxes.write(),
        sources,
        scriptClock.write(),
        slots.rules().write(),
        uploads.write(),
        keyspace.databases().write(),
        settings.indexes().write(),
        sessions.loggedLimits() == null ? new byte[0] : sessions.loggedLimits().encode());
  }

  /** A digest of everything but the keys and slots. */
  Digest bookkeepingDigest() {
    DigestChain chain = new DigestChain();
    parts(new byte[0], new byte[0], false).forEach(chain::add);
    scripts.digest(chain);
    sessions.digest(chain);
    return chain.digest();
  }

  KeyspaceSnapshot snapshot() {
    return new KeyspaceSnapshot(
        stamp, parts(true), sessions.write(), uploads.contents(), keyspace.views().snapshot());
  }

  KeyspaceDigest digest() {
    return new KeyspaceDigest(stamp, parts(false), sessions, keyspace.views().digestWalk());
  }

  /** Prepares for the blocks of a snapshot. */
  void reset() {
    keyspace.clear();
    transactions.recentChanges().reset();
    loader = new KeyspaceSnapshot.Loader();
  }

  /** Loads a block of a snapshot. Returns whether it has replaced the state other than the keys. */
  boolean load(byte[] block) {
    if (loader == null) {
      loader = new KeyspaceSnapshot.Loader();
    }
    if (block[0] == KeyspaceSnapshot.UPLOAD) {
      uploads.load(block, 1, block.length - 1);
      return false;
    }
    if (!loader.block(block, keyspace)) {
      return false;
    }
    readParts(loader);
    return true;
  }

  private void readParts(KeyspaceSnapshot.Loader loader) {
    stamp = loader.stamp();
    slots.table().read(ByteBuffer.wrap(loader.part(0)));
    watches.read(loader.part(1));
    blocked.read(loader.part(2));
    byte[] parts = loader.part(3);
    if (parts.length > 0) {
      transactions.read(parts);
    } else {
      transactions.clear();
    }
    settings.read(loader.part(KeyspaceSnapshot.SETTINGS_PART));
    mailboxes.read(loader.part(5));
    scripts.read(loader.part(6));
    scriptClock.read(loader.part(7));
    slots.rules().read(loader.part(KeyspaceSnapshot.RULES_PART));
    uploads.read(loader.part(KeyspaceSnapshot.UPLOADS_PART));
    keyspace.databases().read(loader.part(KeyspaceSnapshot.DATABASES_PART));
    settings.indexes().read(loader.part(KeyspaceSnapshot.INDEXES_PART));
    byte[] limits = loader.part(KeyspaceSnapshot.SESSION_LIMITS_PART);
    sessions.loggedLimits(limits.length == 0 ? null : SessionLimits.read(ByteBuffer.wrap(limits)));
    sessions.read(loader.sessions());
  }

  void loaded() {
    if (loader == null || !loader.isComplete()) {
      throw new IllegalArgumentException("damaged snapshot: its header is missing");
    }
    if (!uploads.isLoaded()) {
      throw new IllegalArgumentException("damaged snapshot: an upload's bytes are missing");
    }
    loader = null;
    keyspace.loader().loadEnded();
    slots.loaded();
  }
}
