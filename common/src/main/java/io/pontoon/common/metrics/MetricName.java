package io.pontoon.common.metrics;

/**
 * The table of everything that is measured: a row is the only place where a metric's name, kind,
 * unit and meaning stand. Names and base units follow Prometheus's naming page.
 */
public enum MetricName {
  COMMIT(
      Of.NODE,
      "pontoon_commit_seconds",
      Kind.NANOS,
      "",
      "From a proposal to its commit, on the leader"),
  APPLY_BATCH(Of.NODE, "pontoon_apply_batch_entries", Kind.SIZES, "", "Entries applied in one go"),
  SLOT_FREEZE(Of.NODE, "pontoon_slot_freeze_seconds", Kind.NANOS, "", "A slot frozen until moved"),
  SLOTS_MIGRATED(
      Of.NODE, "pontoon_slots_migrated_total", Kind.COUNT, "", "Slots migrated to other groups"),
  PINNED_SLOTS(
      Of.NODE,
      "pontoon_pinned_slots",
      Kind.GAUGE,
      "",
      "Slots that are pinned to a group, of at most 256"),
  SLOT_BYTES(Of.NODE, "pontoon_slot_bytes_total", Kind.COUNT, "", "Bytes of slots sent elsewhere"),
  REPLICA_READS(
      Of.NODE,
      "pontoon_replica_reads_total",
      Kind.COUNT,
      "by,role",
      "Commands of plain reads, by what" + " they needed first"),
  READ_INDEX_REQUESTS(
      Of.NODE,
      "pontoon_read_index_requests_total",
      Kind.COUNT,
      "",
      "ReadIndex requests that followers sent to leaders"),
  READ_INDEX_ROUNDS(
      Of.NODE,
      "pontoon_read_index_rounds_total",
      Kind.COUNT,
      "",
      "Heartbeat rounds that leaders began to confirm reads"),
  PROPOSALS(
      Of.NODE,
      "pontoon_raft_proposals_total",
      Kind.COUNT,
      "",
      "Entries proposed by leaders of this node"),
  PROPOSALS_REFUSED(
      Of.NODE,
      "pontoon_raft_proposals_refused_total",
      Kind.COUNT,
      "",
      "Proposals that this node's groups refused"),
  ELECTIONS(
      Of.NODE,
      "pontoon_raft_elections_total",
      Kind.COUNT,
      "",
      "Elections that this node's replicas stood for"),
  LEADER_CHANGES(
      Of.NODE,
      "pontoon_raft_leader_changes_total",
      Kind.COUNT,
      "",
      "Times a replica of this node saw a new leader"),
  GROUPS(
      Of.NODE,
      "pontoon_raft_groups",
      Kind.GAUGE,
      "",
      "Groups with a replica on this node, the meta group with them"),
  GROUPS_LED(Of.NODE, "pontoon_raft_groups_led", Kind.GAUGE, "", "Groups that this node leads"),
  GROUPS_AWAKE(
      Of.NODE,
      "pontoon_raft_groups_awake",
      Kind.GAUGE,
      "",
      "Groups whose replica here is awake; the others have nothing to do and cost nothing"),
  MESSAGES(
      Of.NODE,
      "pontoon_raft_messages_total",
      Kind.COUNT,
      "",
      "Messages that this node's replicas sent to other nodes"),
  LEASE_TRUSTED(
      Of.NODE,
      "pontoon_raft_lease_trusted",
      Kind.GAUGE,
      "",
      "1 while most clocks agree with this node's within raft.lease-drift; 0 when STRONG reads"
          + " take a round each"),
  CLOCK_RATE(
      Of.NODE,
      "pontoon_peer_clock_rate_ppm",
      Kind.GAUGE,
      "peer",
      "How much faster the other node's clock runs than this one's, in millionths; 0 when not"
          + " known yet"),
  PEER_HEARD(
      Of.NODE,
      "pontoon_peer_heard",
      Kind.GAUGE,
      "peer",
      "1 while the other node's heartbeats arrive"),
  HEARTBEAT_ROUND_TRIP(
      Of.NODE,
      "pontoon_peer_round_trip_seconds",
      Kind.NANOS,
      "",
      "A heartbeat to another node and back, its stay there not counted"),
  MEMBERS(
      Of.NODE,
      "pontoon_members",
      Kind.GAUGE,
      "state",
      "Nodes and routers that this node has heard of, itself included, by how they are"),
  GOSSIP_DROPPED(
      Of.NODE,
      "pontoon_gossip_dropped_total",
      Kind.COUNT,
      "",
      "Gossip that this node dropped: no connection, no room, or a sender it does not believe"),
  NODE_MEMBER(
      Of.NODE,
      "pontoon_node_member",
      Kind.GAUGE,
      "",
      "1 when the cluster knows this node by its data directory; 0 while a new one is not taken"
          + " in"),
  REPLICAS_JOINING(
      Of.NODE,
      "pontoon_raft_replicas_joining",
      Kind.GAUGE,
      "",
      "Replicas of this node that have no vote yet"),
  RAFT_LOG_BYTES(Of.NODE, "pontoon_raft_log_bytes", Kind.GAUGE, "", "Raft log held in memory"),
  GROUPS_LEADERLESS(
      Of.NODE,
      "pontoon_raft_groups_without_leader",
      Kind.GAUGE,
      "",
      "Groups whose replica on this node knows no leader"),
  FOLLOWER_LAG_MAX(
      Of.NODE,
      "pontoon_raft_follower_lag_max_entries",
      Kind.GAUGE,
      "",
      "Entries by which the last follower of any group that this node leads is behind"),
  GROUPS_DEGRADED(
      Of.NODE,
      "pontoon_raft_groups_degraded",
      Kind.GAUGE,
      "",
      "Groups led by this node of which a voter is away"),
  GROUPS_CRITICAL(
      Of.NODE,
      "pontoon_raft_groups_critical",
      Kind.GAUGE,
      "",
      "Groups led by this node of which a voter is away and that stop when one more goes"),
  FOLLOWER_LAG_SECONDS(
      Of.NODE,
      "pontoon_raft_follower_lag_max_seconds",
      Kind.GAUGE,
      "",
      "Age of the oldest entry that a voter lacks though it answers, of all groups that this node"
          + " leads"),
  CHECKSUM_MISMATCHES(
      Of.NODE,
      "pontoon_raft_checksum_mismatches_total",
      Kind.COUNT,
      "",
      "Times that another node's replica had different data at the same index; must stay 0"),
  GROUPS_LEFT_OUT(
      Of.NODE,
      "pontoon_raft_groups_left_out",
      Kind.GAUGE,
      "",
      "Groups that have no series of their own, because there are more than metrics.groups-max"),

  GROUP_ROLE(
      Of.NODE,
      "pontoon_raft_group_role",
      Kind.GAUGE,
      "group",
      "What this node's replica is: 0 learner, 1 follower, 2 candidate, 3 leader"),
  GROUP_TERM(Of.NODE, "pontoon_raft_group_term", Kind.GAUGE, "group", "Term of the replica"),
  GROUP_LEADER(
      Of.NODE,
      "pontoon_raft_group_leader_node",
      Kind.GAUGE,
      "group",
      "The node that leads, as far as this one knows; 0 when it does not"),
  GROUP_LAST(
      Of.NODE, "pontoon_raft_group_last_index", Kind.GAUGE, "group", "Index of the last entry"),
  GROUP_COMMIT(
      Of.NODE, "pontoon_raft_group_commit_index", Kind.GAUGE, "group", "Index that is committed"),
  GROUP_APPLIED(
      Of.NODE, "pontoon_raft_group_applied_index", Kind.GAUGE, "group", "Index that is applied"),
  GROUP_FOLLOWER_LAG(
      Of.NODE,
      "pontoon_raft_group_follower_lag_entries",
      Kind.GAUGE,
      "group,follower",
      "Entries by which a follower's node is behind; told by the node that leads"),
  GROUP_SNAPSHOT_INDEX(
      Of.NODE,
      "pontoon_raft_group_snapshot_index",
      Kind.GAUGE,
      "group",
      "Index of the newest snapshot, 0 for none"),
  GROUP_SNAPSHOT_BYTES(
      Of.NODE,
      "pontoon_raft_group_snapshot_bytes",
      Kind.GAUGE,
      "group",
      "Bytes of the newest snapshot"),
  GROUP_LOG_BYTES(
      Of.NODE, "pontoon_raft_group_log_bytes", Kind.GAUGE, "group", "Raft log held in memory"),
  GROUP_WAL_BYTES(
      Of.NODE,
      "pontoon_raft_group_wal_bytes",
      Kind.GAUGE,
      "group",
      "Bytes of entries on disk that a restart would apply again"),
  GROUP_CHECKSUM_INDEX(
      Of.NODE,
      "pontoon_raft_group_checksum_index",
      Kind.GAUGE,
      "group",
      "Index of the newest checksum of the state, 0 for none"),
  GROUP_CHECKSUM(
      Of.NODE,
      "pontoon_raft_group_checksum",
      Kind.GAUGE,
      "group",
      "Upper 52 bits of that checksum: at equal index it is equal on all nodes"),

  WAL_FSYNC(Of.NODE, "pontoon_wal_fsync_seconds", Kind.NANOS, "", "One fdatasync of the log"),
  WAL_BATCH_RECORDS(
      Of.NODE, "pontoon_wal_batch_records", Kind.SIZES, "", "Records that one write carried"),
  WAL_BATCH_BYTES(
      Of.NODE, "pontoon_wal_batch_bytes", Kind.SIZES, "", "Bytes that one write carried"),
  WAL_QUEUE(
      Of.NODE,
      "pontoon_wal_queue_batches",
      Kind.GAUGE,
      "",
      "Batches of records that wait for the log"),
  WAL_BYTES(Of.NODE, "pontoon_wal_written_bytes_total", Kind.COUNT, "", "Bytes written to the log"),
  WAL_SEGMENTS(Of.NODE, "pontoon_wal_segments", Kind.GAUGE, "", "Files of the log"),
  WAL_DISK_BYTES(
      Of.NODE, "pontoon_wal_disk_bytes", Kind.GAUGE, "", "What the log takes on the disk"),
  DISK_FREE(
      Of.NODE,
      "pontoon_disk_free_bytes",
      Kind.GAUGE,
      "",
      "What can still be written to the file system of the data directory"),
  DISK_SIZE(Of.NODE, "pontoon_disk_size_bytes", Kind.GAUGE, "", "Size of that file system"),
  SNAPSHOTS(Of.NODE, "pontoon_snapshots_total", Kind.COUNT, "", "Snapshots taken"),
  SNAPSHOTS_INSTALLED(
      Of.NODE,
      "pontoon_snapshots_installed_total",
      Kind.COUNT,
      "",
      "Snapshots installed from a leader"),
  SNAPSHOT_HELD(
      Of.NODE,
      "pontoon_snapshot_held_bytes",
      Kind.GAUGE,
      "",
      "Memory of old forms of keys that is kept for snapshots under way"),

  LANE_INBOX(
      Of.NODE, "pontoon_lane_inbox_frames", Kind.GAUGE, "lane", "Messages that wait for a lane"),
  LANE_DROPPED(
      Of.NODE,
      "pontoon_lane_dropped_frames_total",
      Kind.COUNT,
      "lane",
      "Frames read by a lane that another lane's full inbox did not take; their senders say it"
          + " again"),
  PEER_OUTBOX(
      Of.NODE,
      "pontoon_peer_outbox_bytes",
      Kind.GAUGE,
      "",
      "Bytes that wait to leave for other nodes"),
  SESSIONS(
      Of.NODE,
      "pontoon_sessions",
      Kind.GAUGE,
      "",
      "Sessions remembered, so that a retried command counts once"),
  KEYS(Of.NODE, "pontoon_keys", Kind.GAUGE, "", "Keys held by this node's replicas"),
  KEYSPACE_HITS(
      Of.NODE,
      "pontoon_keyspace_hits_total",
      Kind.COUNT,
      "",
      "Keys that reading commands looked for and found"),
  KEYSPACE_MISSES(
      Of.NODE,
      "pontoon_keyspace_misses_total",
      Kind.COUNT,
      "",
      "Keys that reading commands looked for and did not find"),
  KEYS_EXPIRED(
      Of.NODE,
      "pontoon_keys_expired_total",
      Kind.COUNT,
      "",
      "Keys removed because their time was up; told by the node that leads"),
  KEYS_EVICTED(
      Of.NODE,
      "pontoon_keys_evicted_total",
      Kind.COUNT,
      "",
      "Keys removed by memory.policy to make room; told by the node that leads"),
  DATA_BYTES(
      Of.NODE, "pontoon_memory_data_bytes", Kind.GAUGE, "", "Memory that keys and values take"),
  MEMORY_LIMIT(
      Of.NODE,
      "pontoon_memory_limit_bytes",
      Kind.GAUGE,
      "",
      "What keys and values may take before writes are refused; 0: none are, as all keys may be"
          + " evicted"),
  MAP_NODES(
      Of.NODE,
      "pontoon_map_nodes",
      Kind.GAUGE,
      "",
      "Nodes that are to hold data by the cluster map, as this node knows it"),
  PLACEMENT_PENDING(
      Of.NODE,
      "pontoon_placement_pending",
      Kind.GAUGE,
      "kind",
      "Replicas that join or leave, and slots that belong elsewhere, by the cluster map as this"
          + " node knows it"),

  CLIENTS(Of.ROUTER, "pontoon_clients_connected", Kind.GAUGE, "", "Clients connected"),
  CLIENTS_ACCEPTED(Of.ROUTER, "pontoon_clients_accepted_total", Kind.COUNT, "", "Clients accepted"),
  CLIENTS_REFUSED(
      Of.ROUTER, "pontoon_clients_refused_total", Kind.COUNT, "", "Clients refused at the limit"),
  ACL_DENIALS(
      Of.ROUTER,
      "pontoon_acl_denials_total",
      Kind.COUNT,
      "reason",
      "Commands that a user had no permission for: the command itself, a key or a channel"),
  LIMITS_REACHED(
      Of.ROUTER,
      "pontoon_limits_reached_total",
      Kind.COUNT,
      "of,limit",
      "Commands and connections that a limit of a user or of an address refused, delayed or ended"),
  COMMANDS_SHED(
      Of.ROUTER,
      "pontoon_commands_shed_total",
      Kind.COUNT,
      "",
      "Commands refused because delays had long been above limit.queue-delay"),
  PIPELINE_YIELDS(
      Of.ROUTER,
      "pontoon_pipeline_yields_total",
      Kind.COUNT,
      "",
      "Times a long pipeline was stopped at its share, for the sake of other clients"),
  CLIENT_BYTES_IN(
      Of.ROUTER, "pontoon_clients_received_bytes_total", Kind.COUNT, "", "Bytes that clients sent"),
  CLIENT_BYTES_OUT(
      Of.ROUTER, "pontoon_clients_sent_bytes_total", Kind.COUNT, "", "Bytes of replies to clients"),
  PROTOCOL_ERRORS(
      Of.ROUTER,
      "pontoon_clients_protocol_errors_total",
      Kind.COUNT,
      "",
      "Clients disconnected because what they sent was no RESP"),
  COMMANDS(
      Of.ROUTER,
      "pontoon_commands_total",
      Kind.COUNT,
      "command",
      "Commands of clients that were answered"),
  COMMAND_ERRORS(
      Of.ROUTER,
      "pontoon_command_errors_total",
      Kind.COUNT,
      "command",
      "Commands answered with an error"),
  COMMANDS_REJECTED(
      Of.ROUTER,
      "pontoon_commands_rejected_total",
      Kind.COUNT,
      "command",
      "Commands answered with an error before they were tried"),
  COMMAND(
      Of.ROUTER,
      "pontoon_command_seconds",
      Kind.NANOS,
      "command",
      "From a command's last byte to its reply, in the router"),
  COMMAND_FAILURES(
      Of.ROUTER,
      "pontoon_command_failures_total",
      Kind.COUNT,
      "reason",
      "Commands that failed by the cluster's fault and not the client's, by the first word of the"
          + " error"),
  SCRIPTS(
      Of.ROUTER,
      "pontoon_scripts_total",
      Kind.COUNT,
      "run",
      "Runs of scripts: sent to a group, planned in the router, or replanned there after a"
          + " conflict"),
  CROSS_GROUP_COMMANDS(
      Of.ROUTER,
      "pontoon_cross_group_commands_total",
      Kind.COUNT,
      "",
      "Commands, MULTI blocks and scripts whose keys were in several shard groups"),
  SLOW_COMMANDS(
      Of.ROUTER,
      "pontoon_slow_commands_total",
      Kind.COUNT,
      "command",
      "Commands that took more than 10 ms, without those that may wait for a key"),
  GROUP_COMMANDS(
      Of.ROUTER,
      "pontoon_group_commands_total",
      Kind.COUNT,
      "group",
      "Commands that left for this group; groups above 256 count as 'other'"),
  SUBSCRIPTIONS(
      Of.ROUTER,
      "pontoon_pubsub_subscriptions",
      Kind.GAUGE,
      "",
      "Subscriptions of clients to channels and patterns"),
  MESSAGES_DELIVERED(
      Of.ROUTER,
      "pontoon_pubsub_delivered_total",
      Kind.COUNT,
      "",
      "Messages and keyspace events sent to subscribers"),
  SLOW_SUBSCRIBERS(
      Of.ROUTER,
      "pontoon_pubsub_slow_clients_total",
      Kind.COUNT,
      "",
      "Clients disconnected since they left too many messages unread"),
  MAILBOXES_LOST(
      Of.ROUTER,
      "pontoon_pubsub_mailboxes_lost_total",
      Kind.COUNT,
      "",
      "Times that a loop missed notices, and disconnected its subscribers and tracking clients"),
  TRACKING_CLIENTS(
      Of.ROUTER, "pontoon_tracking_clients", Kind.GAUGE, "", "Clients with CLIENT TRACKING on"),
  TRACKED_KEYS(
      Of.ROUTER, "pontoon_tracking_keys", Kind.GAUGE, "", "Keys that clients may have cached"),
  INVALIDATIONS(
      Of.ROUTER,
      "pontoon_tracking_invalidations_total",
      Kind.COUNT,
      "",
      "Keys of which clients were told that they have changed"),
  BACKUP_SUCCESS(
      Of.ROUTER,
      "pontoon_backup_last_success_timestamp_seconds",
      Kind.GAUGE,
      "",
      "When a backup through this router was last saved and read again; 0: none since its start"),
  BACKUP_FAILURES(
      Of.ROUTER,
      "pontoon_backup_failures_total",
      Kind.COUNT,
      "",
      "Backups that the cluster could not begin, or that were given up"),
  AUTH_FAILURES(
      Of.ROUTER,
      "pontoon_auth_failures_total",
      Kind.COUNT,
      "",
      "Logins that were refused: a wrong password, or a user who is unknown or disabled"),
  RETRIES(
      Of.ROUTER,
      "pontoon_router_retries_total",
      Kind.COUNT,
      "",
      "Batches sent again: their leader was lost, busy or not yet known"),
  INDETERMINATE(
      Of.ROUTER,
      "pontoon_router_indeterminate_total",
      Kind.COUNT,
      "",
      "Writes answered INDETERMINATE at the deadline"),
  PUT_BACKS(
      Of.ROUTER,
      "pontoon_router_put_backs_total",
      Kind.COUNT,
      "",
      "Writes that returned elements popped for a client that could not be answered"),
  FORWARDED(
      Of.ROUTER,
      "pontoon_router_forwarded_commands_total",
      Kind.COUNT,
      "",
      "Commands that left for a group"),
  SETTLED(
      Of.ROUTER,
      "pontoon_router_settled_commands_total",
      Kind.COUNT,
      "",
      "Commands that left for a group and have their reply, or an error at the deadline"),
  INFLIGHT(
      Of.ROUTER,
      "pontoon_router_inflight_commands",
      Kind.GAUGE,
      "",
      "Commands that left for a group and are not answered yet"),
  READS(Of.ROUTER, "pontoon_reads_total", Kind.COUNT, "level,by", "Reads, by who answered them"),
  READ(Of.ROUTER, "pontoon_read_seconds", Kind.NANOS, "level", "From arrival to reply"),
  READ_EVENTS(Of.ROUTER, "pontoon_read_events_total", Kind.COUNT, "event", "What befell reads"),
  NEAR_CACHE(Of.ROUTER, "pontoon_near_cache_total", Kind.COUNT, "outcome", "Replies looked for"),
  NEAR_CACHE_BYTES(Of.ROUTER, "pontoon_near_cache_bytes", Kind.GAUGE, "", "Replies kept near"),
  NEAR_CACHE_AGE(Of.ROUTER, "pontoon_near_cache_age_seconds", Kind.NANOS, "", "Age when served"),

  ROUTER_MEMBERS(
      Of.ROUTER,
      "pontoon_router_members",
      Kind.GAUGE,
      "state",
      "Nodes and routers that this router has heard of, itself included, by how they are"),
  ROUTER_GOSSIP_DROPPED(
      Of.ROUTER,
      "pontoon_router_gossip_dropped_total",
      Kind.COUNT,
      "",
      "Gossip that this router dropped: no connection, no room, or a sender it does not believe"),

  HEAP_BYTES(Of.PROCESS, "pontoon_memory_heap_bytes", Kind.GAUGE, "", "The JVM's heap in use"),
  RESIDENT_BYTES(
      Of.PROCESS,
      "pontoon_memory_resident_bytes",
      Kind.GAUGE,
      "",
      "Memory of the process as the system counts it"),
  BUILD_INFO(
      Of.PROCESS,
      "pontoon_build_info",
      Kind.GAUGE,
      "version",
      "Always 1; the label tells the version"),
  CERTIFICATE_EXPIRY(
      Of.PROCESS,
      "pontoon_certificate_expiry_timestamp_seconds",
      Kind.GAUGE,
      "use",
      "When the certificate in use for clients or peers ends, or its authority, as Unix time; 0: no"
          + " TLS"),
  CERTIFICATE_RELOADS(
      Of.PROCESS,
      "pontoon_certificate_reloads_total",
      Kind.COUNT,
      "use,outcome",
      "Changed certificate files that were taken (ok) or refused (failed)"),
  TLS_HANDSHAKES(
      Of.PROCESS,
      "pontoon_tls_handshakes_total",
      Kind.COUNT,
      "use,outcome",
      "TLS handshakes: ok, failed, timeout, evicted at the bound; plain: a connection without"),
  START_TIME(
      Of.PROCESS,
      "process_start_time_seconds",
      Kind.GAUGE,
      "",
      "When the process started, as Unix time"),
  CPU_SECONDS(
      Of.PROCESS,
      "process_cpu_seconds_total",
      Kind.COUNT,
      "",
      "Processor time that the process has used"),
  OPEN_FILES(Of.PROCESS, "process_open_fds", Kind.GAUGE, "", "Open files and sockets"),
  OPEN_FILES_MAX(Of.PROCESS, "process_max_fds", Kind.GAUGE, "", "How many there may be"),
  GC(
      Of.PROCESS,
      "jvm_gc_collection_seconds",
      Kind.SUMMARY,
      "gc",
      "Collections of the heap, and how long they took in all"),
  JVM_MEMORY(
      Of.PROCESS,
      "jvm_memory_used_bytes",
      Kind.GAUGE,
      "area",
      "Memory that the JVM uses, within the heap and besides it"),
  JVM_MEMORY_MAX(
      Of.PROCESS, "jvm_memory_max_bytes", Kind.GAUGE, "area", "What it may use; -1: no limit"),
  JVM_THREADS(Of.PROCESS, "jvm_threads_current", Kind.GAUGE, "", "Threads of the JVM");

  /** What a row is measured of: the first word of each series' labels. */
  public enum Of {
    NODE,
    ROUTER,
    /** Once for each process, whatever runs in it. */
    PROCESS;

    /** As it stands in labels. */
    public String word() {
      return name().toLowerCase(java.util.Locale.ROOT);
    }
  }

  /** What is kept, and in which unit it is handed in. */
  public enum Kind {
    /** Only grows. */
    COUNT,
    /** Goes up and down; read when asked for. */
    GAUGE,
    /** A histogram of durations, handed in as nanoseconds, shown as seconds. */
    NANOS,
    /** A histogram of whole numbers. */
    SIZES,
    /** Only the number and the sum of durations, in seconds. */
    SUMMARY
  }

  private final Of of;
  private final String text;
  private final Kind kind;
  private final String label;
  private final String help;

  MetricName(Of of, String text, Kind kind, String label, String help) {
    this.of = of;
    this.text = text;
    this.kind = kind;
    this.label = label;
    this.help = help;
  }

  /** What it is measured of. */
  public Of of() {
    return of;
  }

  /** As Prometheus shows it. */
  public String text() {
    return text;
  }

  public Kind kind() {
    return kind;
  }

  /** The labels that tell series of one name apart, with commas; empty when there is only one. */
  public String label() {
    return label;
  }

  public String help() {
    return help;
  }
}
