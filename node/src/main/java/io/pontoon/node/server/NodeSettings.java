package io.pontoon.node.server;

import io.netty.util.NetUtil;
import io.pontoon.common.command.RedisVersion;
import io.pontoon.common.config.NodeAddress;
import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.config.PlacementConfig;
import io.pontoon.common.config.choice.LeaderPlacement;
import io.pontoon.common.config.choice.Switch;
import io.pontoon.common.env.Disk;
import io.pontoon.common.topology.Bootstrap;
import io.pontoon.common.topology.ClusterMap;
import io.pontoon.common.topology.ClusterVersion;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.common.topology.NodeInfo;
import io.pontoon.node.lane.NodeHeartbeat;
import io.pontoon.node.lane.capacity.DiskSpace;
import io.pontoon.node.placement.PlacementLimits;
import io.pontoon.node.placement.PlacementOptions;
import io.pontoon.node.raft.RaftConfig;
import io.pontoon.node.raft.timing.Leases;
import io.pontoon.node.replica.ReplicaConfig;
import io.pontoon.node.replica.batch.SessionLimits;
import io.pontoon.node.server.directory.NodeFiles;
import io.pontoon.node.tier.ColdDirectory;
import io.pontoon.node.tier.NodeTier;
import io.pontoon.node.tier.TierLimits;
import io.pontoon.node.wal.Fsync;
import io.pontoon.node.wal.WalConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** What the parts of a node are set to, from what its user set. */
final class NodeSettings {
  private static final int WAL_BUFFER_BYTES = 1 << 20;
  private static final int WAL_QUEUE_BATCHES = 4096;
  private static final int SEGMENT_BYTES_SMALL = 1 << 20;
  private static final int SEGMENTS_ON_DISK = 32;
  private static final int READS_MAX = 16_384;
  private static final int ENTRY_BYTES = 1 << 20;

  /**
   * Entries of one group on their way. Few, so that commands gather while the disk is busy; more
   * than one, so that it is never idle. {@code Proposals} allows more while replication is slow.
   */
  private static final int UNDER_WAY_MAX = 2;

  /**
   * The default number of groups in older cluster versions, whose founders must all agree on it.
   */
  private static final int FORMER_SHARDS = 6;

  private NodeSettings() {}

  private static boolean packsLeaders(NodeConfig config) {
    return config.get(PlacementConfig.LEADERS) == LeaderPlacement.AUTO;
  }

  static ClusterMap firstMap(NodeConfig config) {
    if (config.joins()) {
      return Bootstrap.nothing(config.get(NodeConfig.CLUSTER_NAME));
    }
    List<NodeInfo> nodes = new ArrayList<>();
    for (NodeAddress node : config.clusterNodes()) {
      nodes.add(new NodeInfo(node.id(), node.host(), node.port(), node.zone()));
    }
    int named = config.get(NodeConfig.CLUSTER_VERSION);
    int version = named == 0 ? ClusterVersion.CURRENT : Math.min(named, ClusterVersion.CURRENT);
    boolean onDemand = version >= ClusterVersion.GROUPS_ON_DEMAND;
    ClusterMap first =
        Bootstrap.map(
            config.get(NodeConfig.CLUSTER_NAME),
            nodes,
            onDemand || config.fixesShards()
                ? config.get(NodeConfig.CLUSTER_SHARDS)
                : FORMER_SHARDS,
            config.get(NodeConfig.CLUSTER_REPLICAS),
            config.get(NodeConfig.RING_VIRTUAL_NODES),
            version);
    if (version >= ClusterVersion.REDIS_8) {
      first =
          first.founded(
              first.settings().with(Map.of(RedisVersion.OPTION, RedisVersion.V8_8.text())));
    }
    if (onDemand && packsLeaders(config)) {
      first = Bootstrap.packed(first);
    }
    int expiry = config.get(NodeConfig.CLUSTER_DEFAULT_EXPIRY);
    if (expiry > 0 && first.version() >= ClusterVersion.DEFAULT_EXPIRY) {
      first =
          first.founded(first.settings().with(Map.of("default-expiry", Integer.toString(expiry))));
    }
    if (!config.fixesShards() && first.version() >= ClusterVersion.LOAD_REPORTS) {
      first = first.founded(first.settings().with(Map.of(PlacementOptions.AUTO_SHARDS, "yes")));
    }
    return first.version() < ClusterVersion.PREFIX_RULES
        ? first
        : first.founded(config.get(NodeConfig.CLUSTER_PREFIX_RULES));
  }

  static PlacementLimits placement(NodeConfig config) {
    return new PlacementLimits(
        config.get(PlacementConfig.DEAD_AFTER),
        orUnlimited(config.get(PlacementConfig.REPLICA_MOVES)),
        config.get(PlacementConfig.REPLICA_MOVES_PER_NODE),
        PlacementLimits.DEFAULT.leadMoves(),
        orUnlimited(config.get(PlacementConfig.SLOT_MOVES)),
        config.get(PlacementConfig.SLOT_MOVES_PER_GROUP),
        config.get(PlacementConfig.GROUP_LINGERS),
        config.get(PlacementConfig.SLOT_MOVES_PER_NODE),
        new PlacementLimits.Thresholds(
            config.groupBytesMax(),
            config.get(PlacementConfig.LOAD_MIN),
            config.get(PlacementConfig.LOAD_AFTER),
            config.get(PlacementConfig.LANE_BUSY) / 100.0,
            config.get(PlacementConfig.MERGE_AFTER),
            packsLeaders(config)));
  }

  static boolean isLoopback(String host) {
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
    return address == null ? host.equals("localhost") : address.isLoopbackAddress();
  }

  /** Settings say 0 for no limit. */
  static int orUnlimited(int limit) {
    return limit == 0 ? PlacementLimits.UNLIMITED : limit;
  }

  /** A number for the cluster's name, written into every file of the log. */
  static long clusterId(NodeConfig config) {
    return NodeFiles.clusterId(config.get(NodeConfig.CLUSTER_NAME));
  }

  /**
   * A file of the log; less than what was set on a small disk, of which several must fit on it
   * beside all else.
   */
  static int segmentBytes(NodeConfig config, long diskBytes) {
    long most = Math.max(SEGMENT_BYTES_SMALL, diskBytes / SEGMENTS_ON_DISK);
    return Math.toIntExact(Math.min(config.get(NodeConfig.WAL_SEGMENT_BYTES), most));
  }

  /**
   * Refuses a volume that would never take a write: {@link DiskSpace} keeps two segments free
   * beside the one in use. A full one is no reason: reads go on there. A size of 0 is not known.
   */
  static void requireLargeEnough(Disk disk) throws IOException {
    long bytes = disk.totalBytes();
    if (bytes > 0 && bytes <= 3L * SEGMENT_BYTES_SMALL) {
      throw new IOException(
          "the volume of "
              + disk.describe()
              + " has "
              + (bytes >> 10)
              + " KiB, too little for the log alone: give it twice the size of the data, and 64 MiB"
              + " more");
    }
  }

  static DiskSpace diskSpace(NodeConfig config, long diskBytes) {
    return new DiskSpace(
        LogRoom.EMPTY.bound(config.get(NodeConfig.WAL_BYTES_MAX)),
        segmentBytes(config, diskBytes),
        diskBytes);
  }

  static long bufferBytes(NodeConfig config) {
    long set = config.get(NodeConfig.MEMORY_BUFFERS_MAX);
    return set > 0 ? set : Runtime.getRuntime().maxMemory() / 4;
  }

  static WalConfig wal(NodeConfig config, long diskBytes) {
    Fsync fsync =
        switch (config.get(NodeConfig.WAL_FSYNC)) {
          case ALWAYS -> Fsync.ALWAYS;
          case EVERYSEC -> Fsync.EVERYSEC;
          case OS -> Fsync.OS;
        };
    return new WalConfig(
        clusterId(config),
        config.get(NodeConfig.NODE_ID),
        fsync,
        segmentBytes(config, diskBytes),
        WalConfig.RECORD_BYTES_MAX,
        Math.min(WAL_BUFFER_BYTES, segmentBytes(config, diskBytes)),
        WAL_QUEUE_BATCHES);
  }

  static ReplicaConfig shard(NodeConfig config) {
    int recordMax = Math.toIntExact(config.get(NodeConfig.WAL_MAX_RECORD_BYTES));
    long logMax = config.get(NodeConfig.RAFT_LOG_BYTES_MAX);
    return new ReplicaConfig(
        Math.min(ENTRY_BYTES, recordMax / 2),
        recordMax - 4096,
        UNDER_WAY_MAX,
        Math.min(4 * ENTRY_BYTES, recordMax - 4096),
        logMax / 4,
        config.get(NodeConfig.SNAPSHOT_AFTER_BYTES),
        config.get(NodeConfig.SNAPSHOT_AFTER_AGE),
        new SessionLimits(
            config.get(NodeConfig.SESSION_MAX), config.get(NodeConfig.SESSION_EXPIRY)),
        config.get(NodeConfig.RAFT_CHECKSUM_EVERY));
  }

  /**
   * Milliseconds between two heartbeats: as rare as may be, since each wakes a node that has
   * nothing else to do. Three of them are as long as a follower waits for its leader on the
   * average.
   */
  static int heartbeatMillis(NodeConfig config) {
    return Math.max(config.get(NodeConfig.RAFT_ELECTION_TIMEOUT) / 2, tick(config));
  }

  private static int tick(NodeConfig config) {
    return config.get(NodeConfig.RAFT_TICK);
  }

  /** {@code run}: a random number. */
  static NodeHeartbeat.Settings heartbeat(NodeConfig config, long run) {
    return new NodeHeartbeat.Settings(
        heartbeatMillis(config) * 1_000_000L,
        3 * heartbeatMillis(config) * 1_000_000L,
        Leases.ofSupport(config.get(NodeConfig.RAFT_ELECTION_TIMEOUT) * 1_000_000L),
        config.get(NodeConfig.RAFT_LEASE_DRIFT),
        run | 1);
  }

  /** The settings of this node's replica of a group. */
  static RaftConfig raft(NodeConfig config, GroupInfo group, long seed) {
    int node = config.get(NodeConfig.NODE_ID);
    int tick = tick(config);
    int appendMax = Math.toIntExact(config.get(NodeConfig.RAFT_APPEND_BYTES_MAX));
    long promiseNanos = config.get(NodeConfig.RAFT_ELECTION_TIMEOUT) * 1_000_000L;
    return new RaftConfig(
        group.replicaOn(node).id(),
        Math.max(3, config.get(NodeConfig.RAFT_ELECTION_TIMEOUT) / tick),
        Math.max(1, config.get(NodeConfig.RAFT_HEARTBEAT) / tick),
        appendMax,
        config.get(NodeConfig.RAFT_INFLIGHT_MAX),
        Math.max(8L << 20, 4L * appendMax),
        Math.max(config.get(NodeConfig.RAFT_LOG_BYTES_MAX), appendMax),
        READS_MAX,
        config.get(NodeConfig.RAFT_LEASE) == Switch.OFF
            ? 0
            : Leases.ofRound(promiseNanos) / 100 * (100 - config.get(NodeConfig.RAFT_LEASE_DRIFT)),
        promiseNanos,
        group.replicas().getFirst().node() == node,
        (config.get(NodeConfig.RAFT_HIBERNATE_AFTER) + tick - 1) / tick,
        config.get(NodeConfig.RAFT_BATCH_INTERVAL) * 1_000_000L,
        seed);
  }

  /**
   * Opens this node's directory below {@code tiering.dir}, which several nodes may share; null
   * without that setting.
   */
  static Disk lockColdDirectory(NodeConfig config) throws IOException {
    Path parent = config.get(NodeConfig.TIERING_DIR);
    String name =
        "%s-%016x-%d"
            .formatted(ColdDirectory.NAME, clusterId(config), config.get(NodeConfig.NODE_ID));
    return parent.toString().isEmpty() ? null : Disk.lock(parent.resolve(name));
  }

  /**
   * Deletes the cold values of an earlier run, also if tiering is now off. Returns the tier of a
   * starting node, or null without tiering.
   */
  static NodeTier openTier(
      NodeConfig config,
      NodePorts ports,
      UnaryOperator<TierLimits> change,
      Consumer<Exception> fatal)
      throws IOException {
    Disk disk = ports.disk();
    long dataMax = config.get(NodeConfig.TIERING_DATA_MAX);
    if (disk.mayHaveDirectory(ColdDirectory.NAME)) {
      ColdDirectory.empty(disk.directory(ColdDirectory.NAME));
    }
    if (dataMax == 0) {
      if (ports.coldDisk() != null) {
        ColdDirectory.empty(ports.coldDisk());
      }
      return null;
    }
    TierLimits limits = change.apply(TierLimits.of(config.get(NodeConfig.MEMORY_MAX), dataMax));
    ColdDirectory files =
        ColdDirectory.open(
            ports.coldDisk() == null ? disk.directory(ColdDirectory.NAME) : ports.coldDisk(),
            ports.files(),
            ports.clock(),
            segmentBytes(config, disk.totalBytes()),
            limits.unsyncedMax(),
            fatal);
    NodeTier tier = new NodeTier(limits, files);
    tier.starting(true);
    return tier;
  }
}
