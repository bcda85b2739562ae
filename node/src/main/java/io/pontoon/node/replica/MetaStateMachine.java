package io.pontoon.node.replica;

import io.pontoon.common.codec.MessageCodec;
import io.pontoon.common.protocol.ReplyBatch.Status;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.MapPatch;
import io.pontoon.node.meta.MapChange;
import io.pontoon.node.meta.MetaStore;
import io.pontoon.node.replica.batch.BatchOrigin;
import io.pontoon.node.replica.batch.EncodedCommands;
import io.pontoon.node.replica.batch.LogPayload;
import io.pontoon.node.replica.machine.StateMachine;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.DigestChain;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The meta group's state: the ClusterMap. Only the group's own leader changes it, on request;
 * requests that are lost with a leader are repeated.
 */
public final class MetaStateMachine implements StateMachine {
  private static final int REQUESTS_MAX = 65_536;

  /**
   * A proposed map that was not applied after this many ticks is no longer waited for. Not a time:
   * the log's time stands still while the leader's clock is set back.
   */
  private static final int PROPOSED_TICKS = 32;

  /**
   * The state's only block in a snapshot.
   *
   * @param map none before the first was agreed on
   */
  private record Snapshot(long stamp, List<ClusterMap> map) {}

  private final MetaStore store = new MetaStore();
  private final ClusterMap first;
  private final Consumer<ClusterMap> agreed;
  private final LogPayload.Reader reader = new LogPayload.Reader();
  private final Set<MapChange> requests = new LinkedHashSet<>();
  private int proposedTicks;
  private boolean proposed;
  private long stamp;
  private boolean inUse;

  /**
   * @param first proposed by the first leader when no map has been committed yet
   * @param agreed is told each map once it is committed and this state is the group's
   */
  public MetaStateMachine(ClusterMap first, Consumer<ClusterMap> agreed) {
    this.first = first;
    this.agreed = agreed;
  }

  /**
   * Requests a change of the map; made at a leader, and repeated until the map shows it. A change
   * that the map shows already costs nothing.
   */
  public void request(MapChange change) {
    if (requests.size() < REQUESTS_MAX) {
      requests.add(change);
    }
  }

  @Override
  public void check(EncodedCommands commands) {
    throw new IllegalArgumentException("the meta group takes no commands");
  }

  @Override
  public boolean grows(EncodedCommands commands) {
    return false;
  }

  @Override
  public boolean apply(long index, byte[] payload, BatchOrigin[] origins) {
    reader.reset(payload);
    stamp = Math.max(stamp, reader.stamp());
    boolean asksDigest = false;
    while (reader.next()) {
      asksDigest |= reader.kind() == LogPayload.CHECKSUM;
      ClusterMap next = map();
      if (next != null && store.apply(next)) {
        proposed = false;
        if (inUse) {
          agreed.accept(next);
        }
      }
    }
    if (origins != null) {
      Proposals.replyAll(origins, Status.STALE_MAP, 0);
    }
    return asksDigest;
  }

  /**
   * The map that the section contains, or that its patch makes of the current one; null when it has
   * neither.
   */
  private ClusterMap map() {
    if (reader.kind() == LogPayload.MAP) {
      return MessageCodec.decode(ClusterMap.class, reader.content());
    }
    if (reader.kind() == LogPayload.MAP_PATCH && store.map() != null) {
      MapPatch patch = MessageCodec.decode(MapPatch.class, reader.content());
      return patch.follows(store.map()) ? patch.on(store.map()) : null;
    }
    return null;
  }

  @Override
  public boolean read(
      EncodedCommands commands, long now, long unixAhead, boolean locks, BatchOrigin batchOrigin) {
    batchOrigin.reply(Status.STALE_MAP, 0);
    return true;
  }

  @Override
  public long stamp() {
    return stamp;
  }

  @Override
  public long usedBytes() {
    return 0;
  }

  @Override
  public long keys() {
    return 0;
  }

  @Override
  public int sessions() {
    return 0;
  }

  @Override
  public boolean isDue(long now) {
    return store.map() == null || !requests.isEmpty();
  }

  /**
   * Changes requested while a proposed map is not applied yet share the next one, which is then
   * proposed at once.
   */
  @Override
  public boolean isUrgent() {
    return !proposed && !requests.isEmpty();
  }

  @Override
  public void housekeeping(long now, LogPayload.Builder next) {
    if (!next.isEmpty() || proposed && proposedTicks < PROPOSED_TICKS) {
      return;
    }
    ClusterMap map = store.map();
    ClusterMap changed = map == null ? first : MapChange.applyAll(map, requests);
    if (map != null) {
      requests.clear();
    }
    if (changed != map) {
      MapPatch patch = map == null ? null : MapPatch.between(map, changed);
      if (patch == null) {
        next.addMap(MessageCodec.encode(changed));
      } else {
        next.addMapPatch(MessageCodec.encode(patch));
      }
      proposed = true;
      proposedTicks = 0;
    }
  }

  @Override
  public void tidy() {
    // Ticks are counted here, because housekeeping also runs for each request.
    proposedTicks += proposed ? 1 : 0;
  }

  @Override
  public SnapshotSource snapshot() {
    byte[] block =
        MessageCodec.encode(new Snapshot(stamp, Stream.ofNullable(store.map()).toList()));
    return new SnapshotSource() {
      private byte[] left = block;

      @Override
      public byte[] next() {
        byte[] given = left;
        left = null;
        return given;
      }

      @Override
      public long heldBytes() {
        return 0;
      }

      @Override
      public void cancel() {
        left = null;
      }
    };
  }

  @Override
  public StateMachine fresh() {
    return new MetaStateMachine(first, agreed);
  }

  @Override
  public DigestSource digest() {
    DigestChain chain = new DigestChain().add(stamp);
    if (store.map() != null) {
      chain.add(MessageCodec.encode(store.map()));
    }
    Digest digest = chain.digest();
    return new DigestSource() {
      @Override
      public long go(long budget) {
        return budget;
      }

      @Override
      public boolean complete() {
        return true;
      }

      @Override
      public boolean abandoned() {
        return false;
      }

      @Override
      public Digest digest() {
        return digest;
      }
    };
  }

  @Override
  public void reset() {
    store.restore(null);
    requests.clear();
    proposed = false;
    stamp = 0;
  }

  @Override
  public void load(byte[] block) {
    Snapshot snapshot = MessageCodec.decode(Snapshot.class, block);
    stamp = snapshot.stamp;
    snapshot.map.forEach(store::restore);
  }

  @Override
  public void loaded() {
    // a snapshot is a single block
  }

  @Override
  public void inUse() {
    inUse = true;
    if (store.map() != null) {
      agreed.accept(store.map());
    }
  }

  @Override
  public void close() {
    // no memory outside the heap
  }
}
