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
      "Time from proposal to commit, on the leader"),
  APPLY_BATCH(
      Of.NODE, "pontoon_apply_batch_entries", Kind.SIZES, "", "Log entries applied per batch"),
  SCRIPT_EFFECTS(
      Of.NODE,
      "pontoon_script_effects_total",
      Kind.COUNT,
      "",
      "Scripts whose effects a follower applied instead of running them"),
  SLOT_FREEZE(
      Of.NODE,
      "pontoon_slot_freeze_seconds",
      Kind.NANOS,
      "",
      "Time for which a migrating slot is frozen"),
  SLOTS_MIGRATED(
      Of.NODE, "pontoon_slots_migrated_total", Kind.COUNT, "", "Slots migrated to other groups"),
  ARCHIVE_ENABLED(
      Of.NODE,
      "pontoon_archive_enabled",
      Kind.GAUGE,
      "",
      "1 from the first start of an archiver until archiving is stopped"),
  ARCHIVE_LAG(
      Of.NODE,
      "pontoon_archive_lag_seconds",
      Kind.GAUGE,
      "",
      "Age of the newest point that can be restored; 0 while archiving is off"),
  ARCHIVE_BASE_AGE(
      Of.NODE,
      "pontoon_archive_base_age_seconds",
      Kind.GAUGE,
      "",
      "Age of the archive's newest base; before the first, the time spent waiting for it"),
  ARCHIVE_RETAINED(
      Of.NODE,
      "pontoon_archive_retained_bytes",
      Kind.GAUGE,
      "",
      "Bytes of this node's log that are not archived yet"),
  ARCHIVE_HOLD(
      Of.NODE,
      "pontoon_archive_hold_seconds",
      Kind.NANOS,
      "",
      "Time for which a cut delayed writes"),
  ARCHIVE_VOID_CUTS(
      Of.NODE,
      "pontoon_archive_void_cuts_total",
      Kind.COUNT,
      "",
      "Cuts that failed, as during a failover"),
  ARCHIVE_GAPS(
      Of.NODE,
      "pontoon_archive_gaps_total",
      Kind.COUNT,
      "",
      "Gaps: log was truncated before it was archived, the store lost or damaged an object, or a"
          + " clock was set back"),
  ARCHIVE_STORE_ERRORS(
      Of.NODE,
      "pontoon_archive_store_errors_total",
      Kind.COUNT,
      "",
      "The archiver's failed calls to the object store"),
  SEARCH_INDEX_BYTES(
      Of.NODE,
      "pontoon_search_index_bytes",
      Kind.GAUGE,
      "",
      "Memory of the search indexes of this node's replicas"),
  SEARCH_HEAP_BYTES(
      Of.NODE,
      "pontoon_search_heap_bytes",
      Kind.GAUGE,
      "",
      "Heap for queries in progress and for keys that wait to be indexed"),
  SEARCH_UNINDEXED_SLOTS(
      Of.NODE,
      "pontoon_search_backfill_slots",
      Kind.GAUGE,
      "",
      "Slots that backfills have yet to scan, summed over indexes and replicas"),
  SEARCH_PENDING_VECTORS(
      Of.NODE,
      "pontoon_search_pending_vectors",
      Kind.GAUGE,
      "",
      "Vectors that are not in their HNSW graph yet, and are searched exactly"),
  PINNED_SLOTS(
      Of.NODE, "pontoon_pinned_slots", Kind.GAUGE, "", "Slots pinned to a group; the limit is 256"),
  SLOT_BYTES(
      Of.NODE,
      "pontoon_slot_bytes_total",
      Kind.COUNT,
      "",
      "Bytes sent to other groups by slot migrations"),
  REPLICA_READS(
      Of.NODE,
      "pontoon_replica_reads_total",
      Kind.COUNT,
      "by,role",
      "Read commands executed, by consistency check and replica role"),
  SLOTS_GIVEN(
      Of.NODE,
      "pontoon_slots_given_total",
      Kind.COUNT,
      "",
      "Former name of pontoon_slots_migrated_total"),
  READ_QUESTIONS(
      Of.NODE,
      "pontoon_read_questions_total",
      Kind.COUNT,
      "",
      "Former name of pontoon_read_index_requests_total"),
  READ_ROUNDS(
      Of.NODE,
      "pontoon_read_rounds_total",
      Kind.COUNT,
      "",
      "Former name of pontoon_read_index_rounds_total"),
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
      "Heartbeat rounds that leaders started to confirm reads"),
  PROPOSALS(
      Of.NODE,
      "pontoon_raft_proposals_total",
      Kind.COUNT,
      "",
      "Log entries proposed by this node's leaders"),
  PROPOSALS_REFUSED(
      Of.NODE,
      "pontoon_raft_proposals_refused_total",
      Kind.COUNT,
      "",
      "Proposals rejected by this node's groups"),
  ELECTIONS(
      Of.NODE,
      "pontoon_raft_elections_total",
      Kind.COUNT,
      "",
      "Elections started by this node's replicas"),
  LEADER_CHANGES(
      Of.NODE,
      "pontoon_raft_leader_changes_total",
      Kind.COUNT,
      "",
      "Leader changes seen by this node's replicas"),
  GROUPS(
      Of.NODE,
      "pontoon_raft_groups",
      Kind.GAUGE,
      "",
      "Raft groups with a replica on this node, including the meta group"),
  GROUPS_LED(
      Of.NODE,
      "pontoon_raft_groups_led",
      Kind.GAUGE,
      "",
      "Raft groups that this node leads, including the meta group"),
  GROUPS_AWAKE(
      Of.NODE,
      "pontoon_raft_groups_awake",
      Kind.GAUGE,
      "",
      "Raft groups on this node that are not hibernating"),
  MESSAGES(
      Of.NODE, "pontoon_raft_messages_total", Kind.COUNT, "", "Raft messages sent to other nodes"),
  LEASE_TRUSTED(
      Of.NODE,
      "pontoon_raft_lease_trusted",
      Kind.GAUGE,
      "",
      "1 if most clocks agree with this node's within raft.lease-drift; 0 if each STRONG read needs"
          + " a round trip"),
  CLOCK_RATE(
      Of.NODE,
      "pontoon_peer_clock_rate_ppm",
      Kind.GAUGE,
      "peer",
      "Rate of the peer's clock relative to this node's, in parts per million; 0 if not measured"
          + " yet"),
  PEER_HEARD(
      Of.NODE,
      "pontoon_peer_heard",
      Kind.GAUGE,
      "peer",
      "1 if this node receives the peer's heartbeats, otherwise 0"),
  LINKS_FAULTY(
      Of.NODE,
      "pontoon_links_faulty",
      Kind.GAUGE,
      "",
      "This node's links to live nodes that are cut, drop large packets, fail repeatedly or have"
          + " become slow"),
  GROUPS_ZONE_RISK(
      Of.NODE,
      "pontoon_map_groups_zone_risk",
      Kind.GAUGE,
      "",
      "Groups that the loss of one zone would stop, although the nodes' zones allow a safe"
          + " placement"),
  HEARTBEAT_ROUND_TRIP(
      Of.NODE,
      "pontoon_peer_round_trip_seconds",
      Kind.NANOS,
      "",
      "Heartbeat round-trip time, excluding processing time at the peer"),
  MEMBERS(
      Of.NODE,
      "pontoon_members",
      Kind.GAUGE,
      "state",
      "Nodes and routers known to this node, including itself, by gossip state"),
  GOSSIP_DROPPED(
      Of.NODE,
      "pontoon_gossip_dropped_total",
      Kind.COUNT,
      "",
      "Gossip messages dropped: no connection, a full queue or an untrusted sender"),
  NODE_MEMBER(
      Of.NODE,
      "pontoon_node_member",
      Kind.GAUGE,
      "",
      "1 if the cluster has accepted this node's data directory; 0 while a new directory is"
          + " joining"),
  REPLICAS_JOINING(
      Of.NODE,
      "pontoon_raft_replicas_joining",
      Kind.GAUGE,
      "",
      "Replicas on this node that are not voters yet"),
  NODE_UNFIT(
      Of.NODE,
      "pontoon_node_unfit_to_lead",
      Kind.GAUGE,
      "",
      "1 while this node gives up its leaderships: its disk or memory is full, its disk is very"
          + " slow, it is far behind, or it is rebuilding its search indexes"),
  NODE_PROGRESS(
      Of.NODE,
      "pontoon_node_progress_ratio",
      Kind.GAUGE,
      "phase",
      "How far this node has come with loading, catching-up or rebuilding; 1 when that is not in"
          + " progress"),
  REPLICAS_QUARANTINED(
      Of.NODE,
      "pontoon_raft_replicas_quarantined",
      Kind.GAUGE,
      "",
      "Replicas on this node that neither vote nor serve, because the data directory is an old copy"
          + " or their data conflicts with their group's"),
  RAFT_LOG_BYTES(
      Of.NODE, "pontoon_raft_log_bytes", Kind.GAUGE, "", "Size of the Raft logs in memory"),
  GROUPS_LEADERLESS(
      Of.NODE,
      "pontoon_raft_groups_without_leader",
      Kind.GAUGE,
      "",
      "Raft groups on this node with no known leader, including the meta group"),
  FOLLOWER_LAG_MAX(
      Of.NODE,
      "pontoon_raft_follower_lag_max_entries",
      Kind.GAUGE,
      "",
      "Largest replication lag in log entries among the groups that this node leads"),
  GROUPS_DEGRADED(
      Of.NODE,
      "pontoon_raft_groups_degraded",
      Kind.GAUGE,
      "",
      "Groups led by this node that have an unreachable voter"),
  GROUPS_CRITICAL(
      Of.NODE,
      "pontoon_raft_groups_critical",
      Kind.GAUGE,
      "",
      "Groups led by this node that have an unreachable voter and would lose their majority with"
          + " one more"),
  FOLLOWER_LAG_SECONDS(
      Of.NODE,
      "pontoon_raft_follower_lag_max_seconds",
      Kind.GAUGE,
      "",
      "Largest replication lag of a reachable voter among the groups that this node leads"),
  CHECKSUM_MISMATCHES(
      Of.NODE,
      "pontoon_raft_checksum_mismatches_total",
      Kind.COUNT,
      "",
      "Checksum mismatches between replicas at the same log index; must stay 0"),
  GROUPS_LEFT_OUT(
      Of.NODE,
      "pontoon_raft_groups_left_out",
      Kind.GAUGE,
      "",
      "Groups without per-group series because the node has more than metrics.groups-max"),

  GROUP_ROLE(
      Of.NODE,
      "pontoon_raft_group_role",
      Kind.GAUGE,
      "group",
      "Role of this node's replica: 0 learner, 1 follower, 2 candidate, 3 leader"),
  GROUP_TERM(Of.NODE, "pontoon_raft_group_term", Kind.GAUGE, "group", "Current Raft term"),
  GROUP_LEADER(
      Of.NODE,
      "pontoon_raft_group_leader_node",
      Kind.GAUGE,
      "group",
      "ID of the leader's node; 0 if unknown"),
  GROUP_LAST(
      Of.NODE, "pontoon_raft_group_last_index", Kind.GAUGE, "group", "Index of the last log entry"),
  GROUP_COMMIT(
      Of.NODE,
      "pontoon_raft_group_commit_index",
      Kind.GAUGE,
      "group",
      "Index of the last committed log entry"),
  GROUP_APPLIED(
      Of.NODE,
      "pontoon_raft_group_applied_index",
      Kind.GAUGE,
      "group",
      "Index of the last applied log entry"),
  GROUP_FOLLOWER_LAG(
      Of.NODE,
      "pontoon_raft_group_follower_lag_entries",
      Kind.GAUGE,
      "group,follower",
      "Replication lag of a follower in log entries; reported by the leader"),
  GROUP_SNAPSHOT_INDEX(
      Of.NODE,
      "pontoon_raft_group_snapshot_index",
      Kind.GAUGE,
      "group",
      "Log index of the latest snapshot; 0 if there is none"),
  GROUP_SNAPSHOT_BYTES(
      Of.NODE,
      "pontoon_raft_group_snapshot_bytes",
      Kind.GAUGE,
      "group",
      "Size of the latest snapshot"),
  GROUP_LOG_BYTES(
      Of.NODE,
      "pontoon_raft_group_log_bytes",
      Kind.GAUGE,
      "group",
      "Size of the group's Raft log in memory"),
  GROUP_DATA_BYTES(
      Of.NODE,
      "pontoon_raft_group_data_bytes",
      Kind.GAUGE,
      "group",
      "Memory used by the group's keys and values"),
  GROUP_WAL_BYTES(
      Of.NODE,
      "pontoon_raft_group_wal_bytes",
      Kind.GAUGE,
      "group",
      "Size of the log entries that a restart would replay"),
  GROUP_CHECKSUM_INDEX(
      Of.NODE,
      "pontoon_raft_group_checksum_index",
      Kind.GAUGE,
      "group",
      "Log index of the latest state checksum; 0 if there is none"),
  GROUP_CHECKSUM(
      Of.NODE,
      "pontoon_raft_group_checksum",
      Kind.GAUGE,
      "group",
      "Upper 52 bits of the latest state checksum; equal on all replicas at the same index"),

  WAL_FSYNC(
      Of.NODE,
      "pontoon_wal_fsync_seconds",
      Kind.NANOS,
      "",
      "Duration of write-ahead log (WAL) fsync calls"),
  WAL_BATCH_RECORDS(Of.NODE, "pontoon_wal_batch_records", Kind.SIZES, "", "Records per WAL write"),
  WAL_BATCH_BYTES(Of.NODE, "pontoon_wal_batch_bytes", Kind.SIZES, "", "Bytes per WAL write"),
  WAL_QUEUE(Of.NODE, "pontoon_wal_queue_batches", Kind.GAUGE, "", "Batches queued for the WAL"),
  WAL_BYTES(Of.NODE, "pontoon_wal_written_bytes_total", Kind.COUNT, "", "Bytes written to the WAL"),
  WAL_SEGMENTS(Of.NODE, "pontoon_wal_segments", Kind.GAUGE, "", "WAL segment files"),
  WAL_DISK_BYTES(Of.NODE, "pontoon_wal_disk_bytes", Kind.GAUGE, "", "Size of the WAL on disk"),
  DISK_FREE(
      Of.NODE,
      "pontoon_disk_free_bytes",
      Kind.GAUGE,
      "",
      "Free space on the data directory's file system"),
  DISK_SIZE(
      Of.NODE,
      "pontoon_disk_size_bytes",
      Kind.GAUGE,
      "",
      "Size of the data directory's file system"),
  WAL_READ_BYTES(
      Of.NODE,
      "pontoon_wal_read_bytes_total",
      Kind.COUNT,
      "",
      "Bytes of entries read from the WAL for lagging followers"),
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
      "Copy-on-write memory held by snapshots in progress"),

  LANE_INBOX(
      Of.NODE, "pontoon_lane_inbox_frames", Kind.GAUGE, "lane", "Messages queued for a lane"),
  LANE_LOAD(
      Of.NODE,
      "pontoon_lane_load",
      Kind.GAUGE,
      "lane",
      "Work that a lane serves as the leader, in plain commands a second; placement balances it"),
  LANE_WORK(
      Of.NODE,
      "pontoon_lane_work",
      Kind.GAUGE,
      "lane",
      "Work that a lane executes as leader or follower, in plain commands a second"),
  LANE_DROPPED(
      Of.NODE,
      "pontoon_lane_dropped_frames_total",
      Kind.COUNT,
      "lane",
      "Messages dropped because the destination lane's queue was full; senders retry them"),
  PEER_OUTBOX(
      Of.NODE,
      "pontoon_peer_outbox_bytes",
      Kind.GAUGE,
      "",
      "Bytes queued for sending to other nodes"),
  SESSIONS(
      Of.NODE, "pontoon_sessions", Kind.GAUGE, "", "Sessions kept to deduplicate retried commands"),
  KEYS(Of.NODE, "pontoon_keys", Kind.GAUGE, "", "Keys in all replicas on this node"),
  KEYS_LED(
      Of.NODE,
      "pontoon_keys_led",
      Kind.GAUGE,
      "",
      "Keys in the shard groups that this node leads; the sum over all nodes counts each key once"),
  KEYSPACE_HITS(
      Of.NODE,
      "pontoon_keyspace_hits_total",
      Kind.COUNT,
      "",
      "Successful key lookups by read commands"),
  KEYSPACE_MISSES(
      Of.NODE,
      "pontoon_keyspace_misses_total",
      Kind.COUNT,
      "",
      "Failed key lookups by read commands"),
  KEYS_EXPIRED(
      Of.NODE,
      "pontoon_keys_expired_total",
      Kind.COUNT,
      "",
      "Keys expired; reported by the leader"),
  FIELDS_EXPIRED(
      Of.NODE,
      "pontoon_hash_fields_expired_total",
      Kind.COUNT,
      "",
      "Hash fields expired; reported by the leader"),
  KEYS_EVICTED(
      Of.NODE,
      "pontoon_keys_evicted_total",
      Kind.COUNT,
      "",
      "Keys evicted by memory.policy; reported by the leader"),
  DATA_BYTES(
      Of.NODE,
      "pontoon_memory_data_bytes",
      Kind.GAUGE,
      "",
      "Memory used by keys and values; cold values count with their full size"),
  MEMORY_LIMIT(
      Of.NODE,
      "pontoon_memory_limit_bytes",
      Kind.GAUGE,
      "",
      "Data size above which writes are rejected; 0 if there is no limit or any key may be"
          + " evicted"),
  MEMORY_SLACK(
      Of.NODE,
      "pontoon_memory_slack_bytes",
      Kind.GAUGE,
      "",
      "Resident memory of the store and the search indexes that holds no data"),
  MEMORY_COMPACTION(
      Of.NODE,
      "pontoon_memory_compaction_seconds_total",
      Kind.COUNT,
      "",
      "Time that lanes have spent compacting memory"),
  MEMORY_BUFFERS(
      Of.NODE,
      "pontoon_memory_buffer_bytes",
      Kind.GAUGE,
      "",
      "Heap that the node's groups use of memory.buffers-max"),
  TIERING_DATA_MAX(
      Of.NODE,
      "pontoon_tiering_data_max_bytes",
      Kind.GAUGE,
      "",
      "The node's tiering.data-max. Without tiering, this and the other metrics of tiering are 0"),
  TIERING_MEMORY_MAX(
      Of.NODE, "pontoon_tiering_memory_max_bytes", Kind.GAUGE, "", "A tiered node's memory.max"),
  TIERING_HOT(
      Of.NODE, "pontoon_tiering_hot_bytes", Kind.GAUGE, "", "A tiered node's data in memory"),
  TIERING_FIXED(
      Of.NODE,
      "pontoon_tiering_fixed_bytes",
      Kind.GAUGE,
      "",
      "The data in memory that cannot go cold; all of it while the disk takes no cold values"),
  TIERING_COLD_VALUES(
      Of.NODE,
      "pontoon_tiering_cold_values",
      Kind.GAUGE,
      "",
      "Values and pages that are in cold files"),
  TIERING_COLD(
      Of.NODE, "pontoon_tiering_cold_bytes", Kind.GAUGE, "", "Total length of the cold values"),
  TIERING_DISK(
      Of.NODE,
      "pontoon_tiering_disk_bytes",
      Kind.GAUGE,
      "",
      "Size of the cold files, including garbage"),
  TIERING_DISK_FULL(
      Of.NODE,
      "pontoon_tiering_disk_full",
      Kind.GAUGE,
      "",
      "1 while the disk takes no more cold values"),
  TIERING_READS(
      Of.NODE,
      "pontoon_tiering_reads_total",
      Kind.COUNT,
      "",
      "Reads of cold values, including those that the page cache has served"),
  TIERING_READ_BYTES(
      Of.NODE, "pontoon_tiering_read_bytes_total", Kind.COUNT, "", "Bytes of cold values read"),
  TIERING_READ_TIME(
      Of.NODE,
      "pontoon_tiering_read_seconds_total",
      Kind.COUNT,
      "",
      "Time spent waiting for reads of cold values"),
  TIERING_WRITTEN(
      Of.NODE,
      "pontoon_tiering_written_bytes_total",
      Kind.COUNT,
      "",
      "Bytes written to cold files"),
  TIERING_WAIT(
      Of.NODE,
      "pontoon_tiering_wait_ratio",
      Kind.GAUGE,
      "",
      "Share of the last five minutes that the lanes with keys have waited for cold values, on"
          + " average"),
  MAP_NODES(
      Of.NODE,
      "pontoon_map_nodes",
      Kind.GAUGE,
      "",
      "Active nodes in this node's copy of the cluster map"),
  MAP_NODE_ACTIVE(
      Of.NODE,
      "pontoon_map_node_active",
      Kind.GAUGE,
      "peer",
      "One series per node in the cluster map: 1 if active, 0 if being decommissioned."
          + " Above 16 nodes only the meta group's nodes export it"),
  MAP_GROUPS(
      Of.NODE,
      "pontoon_map_groups",
      Kind.GAUGE,
      "",
      "Raft groups in the cluster map: the shard groups and the meta group"),
  PLACEMENT_PENDING(
      Of.NODE,
      "pontoon_placement_pending",
      Kind.GAUGE,
      "kind",
      "Replicas and slots that still have to move, according to this node's cluster map"),
  HOT_SLOT(
      Of.NODE,
      "pontoon_placement_hot_slot_busy_ratio",
      Kind.GAUGE,
      "slot",
      "Share of a lane's time used by a slot that is too busy to balance; only the meta group's"
          + " leader reports slots other than 'none'"),
  PLACEMENT_BLOCKED(
      Of.NODE,
      "pontoon_placement_blocked",
      Kind.GAUGE,
      "kind",
      "Replicas and slots that have to move and fit on no node; 0 except at the meta group's"
          + " leader"),

  HEALTH_LEVEL(
      Of.ROUTER,
      "pontoon_health_level",
      Kind.GAUGE,
      "",
      "The verdict on the cluster: 0 ok, 1 degraded, 2 down; NaN while there is none"),
  HEALTH_PROBLEM(
      Of.ROUTER,
      "pontoon_health_problem",
      Kind.GAUGE,
      "runbook",
      "Each problem in the verdict: 0 absent, 1 warning, 2 critical; NaN without a verdict"),
  CLIENTS(Of.ROUTER, "pontoon_clients_connected", Kind.GAUGE, "", "Connected clients"),
  CLIENTS_BLOCKED(
      Of.ROUTER,
      "pontoon_clients_blocked",
      Kind.GAUGE,
      "",
      "Clients waiting in a blocking command or for the end of CLIENT PAUSE"),
  CLIENTS_ACCEPTED(
      Of.ROUTER, "pontoon_clients_accepted_total", Kind.COUNT, "", "Client connections accepted"),
  CLIENTS_REFUSED(
      Of.ROUTER,
      "pontoon_clients_refused_total",
      Kind.COUNT,
      "",
      "Client connections rejected because of maxclients"),
  ACL_DENIALS(
      Of.ROUTER,
      "pontoon_acl_denials_total",
      Kind.COUNT,
      "reason",
      "Commands denied by ACL rules for a command, key or channel"),
  LIMITS_REACHED(
      Of.ROUTER,
      "pontoon_limits_reached_total",
      Kind.COUNT,
      "of,limit",
      "Commands and connections rejected, delayed or closed by a per-user or per-address limit"),
  COMMANDS_SHED(
      Of.ROUTER,
      "pontoon_commands_shed_total",
      Kind.COUNT,
      "",
      "Commands rejected because queueing delay stayed above limit.queue-delay"),
  PIPELINE_YIELDS(
      Of.ROUTER,
      "pontoon_pipeline_yields_total",
      Kind.COUNT,
      "",
      "Times a long pipeline was paused to serve other clients"),
  LARGE_HEAP_BYTES(
      Of.ROUTER,
      "pontoon_large_heap_bytes",
      Kind.GAUGE,
      "",
      "Heap that is counted for large commands, and for replies that are long or wait for others"),
  CLIENT_BYTES_IN(
      Of.ROUTER,
      "pontoon_clients_received_bytes_total",
      Kind.COUNT,
      "",
      "Bytes received from clients"),
  CLIENT_BYTES_OUT(
      Of.ROUTER, "pontoon_clients_sent_bytes_total", Kind.COUNT, "", "Bytes sent to clients"),
  PROTOCOL_ERRORS(
      Of.ROUTER,
      "pontoon_clients_protocol_errors_total",
      Kind.COUNT,
      "",
      "Clients disconnected for a protocol error"),
  COMMANDS(
      Of.ROUTER,
      "pontoon_commands_total",
      Kind.COUNT,
      "command",
      "Client commands completed, including errors"),
  COMMAND_ERRORS(
      Of.ROUTER,
      "pontoon_command_errors_total",
      Kind.COUNT,
      "command",
      "Commands that returned an error"),
  COMMANDS_REJECTED(
      Of.ROUTER,
      "pontoon_commands_rejected_total",
      Kind.COUNT,
      "command",
      "Commands rejected before execution"),
  COMMAND(
      Of.ROUTER,
      "pontoon_command_seconds",
      Kind.NANOS,
      "command",
      "Command latency in the router, from the last request byte to the reply"),
  COMMAND_FAILURES(
      Of.ROUTER,
      "pontoon_command_failures_total",
      Kind.COUNT,
      "reason",
      "Commands that failed with a server-side error, by error code"),
  SCRIPTS(
      Of.ROUTER,
      "pontoon_scripts_total",
      Kind.COUNT,
      "run",
      "Script executions: in one group, planned in the router, or replanned after a conflict"),
  CROSS_GROUP_COMMANDS(
      Of.ROUTER,
      "pontoon_cross_group_commands_total",
      Kind.COUNT,
      "",
      "Commands, MULTI blocks and scripts whose keys were in several shard groups"),
  TRANSACTIONS(
      Of.ROUTER,
      "pontoon_transactions_total",
      Kind.COUNT,
      "outcome",
      "Attempts of cross-group transactions: committed, aborted (retried after a conflict) or"
          + " in_doubt"),
  SLOW_COMMANDS(
      Of.ROUTER,
      "pontoon_slow_commands_total",
      Kind.COUNT,
      "command",
      "Commands slower than 10 ms, excluding blocking commands"),
  GROUP_COMMANDS(
      Of.ROUTER,
      "pontoon_group_commands_total",
      Kind.COUNT,
      "group",
      "Commands sent to each group; groups above 256 count as 'other'"),
  SUBSCRIPTIONS(
      Of.ROUTER,
      "pontoon_pubsub_subscriptions",
      Kind.GAUGE,
      "",
      "Channel and pattern subscriptions"),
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
      "Subscribers disconnected for too many unread messages"),
  MAILBOXES_LOST(
      Of.ROUTER,
      "pontoon_pubsub_mailboxes_lost_total",
      Kind.COUNT,
      "",
      "Times a router thread missed notifications and disconnected its subscribers and tracking"
          + " clients"),
  TRACKING_CLIENTS(
      Of.ROUTER, "pontoon_tracking_clients", Kind.GAUGE, "", "Clients with CLIENT TRACKING on"),
  TRACKED_KEYS(
      Of.ROUTER, "pontoon_tracking_keys", Kind.GAUGE, "", "Keys tracked for client-side caching"),
  INVALIDATIONS(
      Of.ROUTER,
      "pontoon_tracking_invalidations_total",
      Kind.COUNT,
      "",
      "Key invalidations sent to tracking clients"),
  BACKUP_SUCCESS(
      Of.ROUTER,
      "pontoon_backup_last_success_timestamp_seconds",
      Kind.GAUGE,
      "",
      "Unix time of the last verified backup through this router; 0 if none since it started"),
  BACKUP_FAILURES(
      Of.ROUTER,
      "pontoon_backup_failures_total",
      Kind.COUNT,
      "",
      "Backups that failed to start or were aborted"),
  AUTH_FAILURES(
      Of.ROUTER,
      "pontoon_auth_failures_total",
      Kind.COUNT,
      "",
      "Failed authentications: wrong password, or unknown or disabled user"),
  AUDIT_UNWRITTEN(
      Of.ROUTER,
      "pontoon_audit_unwritten_records",
      Kind.GAUGE,
      "",
      "Audit records that wait for the disk, or for the summary of their ten seconds"),
  RETRIES(
      Of.ROUTER,
      "pontoon_router_retries_total",
      Kind.COUNT,
      "",
      "Batches retried because the leader was unreachable, busy or unknown"),
  INDETERMINATE(
      Of.ROUTER,
      "pontoon_router_indeterminate_total",
      Kind.COUNT,
      "",
      "Writes that timed out with an unknown outcome (INDETERMINATE)"),
  PUT_BACKS(
      Of.ROUTER,
      "pontoon_router_put_backs_total",
      Kind.COUNT,
      "",
      "Writes that restored elements popped for a client that could not receive them"),
  FORWARDED(
      Of.ROUTER,
      "pontoon_router_forwarded_commands_total",
      Kind.COUNT,
      "",
      "Commands sent to shard groups"),
  SETTLED(
      Of.ROUTER,
      "pontoon_router_settled_commands_total",
      Kind.COUNT,
      "",
      "Commands sent to shard groups that completed or timed out"),
  INFLIGHT(
      Of.ROUTER,
      "pontoon_router_inflight_commands",
      Kind.GAUGE,
      "",
      "Commands sent to shard groups and awaiting a reply"),
  READS(
      Of.ROUTER,
      "pontoon_reads_total",
      Kind.COUNT,
      "level,by",
      "Reads, by consistency level and source of the reply"),
  READ(Of.ROUTER, "pontoon_read_seconds", Kind.NANOS, "level", "Read latency in the router"),
  READ_EVENTS(
      Of.ROUTER,
      "pontoon_read_events_total",
      Kind.COUNT,
      "event",
      "Reads served locally, hedged, or retried after a stale reply"),
  NEAR_CACHE(
      Of.ROUTER,
      "pontoon_near_cache_total",
      Kind.COUNT,
      "outcome",
      "Near cache hits, misses and evictions"),
  NEAR_CACHE_BYTES(Of.ROUTER, "pontoon_near_cache_bytes", Kind.GAUGE, "", "Size of the near cache"),
  NEAR_CACHE_AGE(
      Of.ROUTER,
      "pontoon_near_cache_age_seconds",
      Kind.NANOS,
      "",
      "Age of replies served from the near cache"),

  ROUTER_MEMBERS(
      Of.ROUTER,
      "pontoon_router_members",
      Kind.GAUGE,
      "state",
      "Nodes and routers known to this router, including itself, by gossip state"),
  ROUTER_LINKS_FAULTY(
      Of.ROUTER,
      "pontoon_router_links_faulty",
      Kind.GAUGE,
      "",
      "This router's links to live nodes that are cut, drop large packets, fail repeatedly or have"
          + " become slow"),
  ROUTER_GOSSIP_DROPPED(
      Of.ROUTER,
      "pontoon_router_gossip_dropped_total",
      Kind.COUNT,
      "",
      "Gossip messages dropped: no connection, a full queue or an untrusted sender"),
  MIRROR_LAG(
      Of.MIRROR,
      "pontoon_mirror_lag_seconds",
      Kind.GAUGE,
      "",
      "Age of the last cut that the mirror has replayed; missing before the first"),
  MIRROR_READY(
      Of.MIRROR,
      "pontoon_mirror_ready",
      Kind.GAUGE,
      "",
      "1 if the mirror takes followers; 0 while it loads"),
  MIRROR_FOLLOWERS(Of.MIRROR, "pontoon_mirror_followers", Kind.GAUGE, "", "Connected followers"),
  MIRROR_FOLLOWER_LAG(
      Of.MIRROR,
      "pontoon_mirror_follower_lag_bytes",
      Kind.GAUGE,
      "",
      "Bytes of the stream that the slowest follower has not acknowledged"),
  MIRROR_DROPPED_FOLLOWERS(
      Of.MIRROR,
      "pontoon_mirror_dropped_followers_total",
      Kind.COUNT,
      "",
      "Followers disconnected because they fell out of the backlog, timed out or broke the"
          + " protocol"),
  MIRROR_BATCHES(
      Of.MIRROR,
      "pontoon_mirror_batches_total",
      Kind.COUNT,
      "",
      "Batches added to the backlog, one for each cut with changes"),
  MIRROR_BATCH_BYTES(
      Of.MIRROR, "pontoon_mirror_batch_bytes_total", Kind.COUNT, "", "Bytes of those batches"),
  MIRROR_SENT_BYTES(
      Of.MIRROR,
      "pontoon_mirror_sent_bytes_total",
      Kind.COUNT,
      "",
      "Bytes of dumps and of the stream sent to followers"),
  MIRROR_BACKLOG(
      Of.MIRROR, "pontoon_mirror_backlog_bytes", Kind.GAUGE, "", "Size of the backlog's files"),
  MIRROR_RESETS(
      Of.MIRROR,
      "pontoon_mirror_resets_total",
      Kind.COUNT,
      "",
      "Resets, after which all followers load a dump"),
  MIRROR_SYNCS(
      Of.MIRROR,
      "pontoon_mirror_syncs_total",
      Kind.COUNT,
      "kind",
      "Synchronizations, by kind: full, partial or partial_refused"),
  MIRROR_DUMP_ERRORS(
      Of.MIRROR,
      "pontoon_mirror_dump_errors_total",
      Kind.COUNT,
      "",
      "Dumps that could not be written"),
  MIRROR_DISK_FULL(
      Of.MIRROR,
      "pontoon_mirror_disk_full",
      Kind.GAUGE,
      "",
      "1 while the replay waits for room in the data directory"),
  MIRROR_STORE_FAILING(
      Of.MIRROR,
      "pontoon_mirror_store_failing",
      Kind.GAUGE,
      "",
      "1 while calls to the object store fail"),
  MIRROR_STORE_ERRORS(
      Of.MIRROR,
      "pontoon_mirror_store_errors_total",
      Kind.COUNT,
      "",
      "The mirror's failed calls to the object store"),
  MIRROR_KEYS(Of.MIRROR, "pontoon_mirror_keys", Kind.GAUGE, "", "Keys that the mirror holds"),
  MIRROR_SKIPPED_KEYS(
      Of.MIRROR,
      "pontoon_mirror_skipped_keys_total",
      Kind.COUNT,
      "",
      "Keys left out because the followers lack their type"),
  MIRROR_MEMORY(
      Of.MIRROR,
      "pontoon_mirror_memory_bytes",
      Kind.GAUGE,
      "",
      "Memory that the mirror's keys use"),
  MIRROR_MEMORY_LIMIT(
      Of.MIRROR, "pontoon_mirror_memory_limit_bytes", Kind.GAUGE, "", "The mirror's memory.max"),

  HEAP_BYTES(Of.PROCESS, "pontoon_memory_heap_bytes", Kind.GAUGE, "", "The JVM's heap in use"),
  RESIDENT_BYTES(
      Of.PROCESS,
      "pontoon_memory_resident_bytes",
      Kind.GAUGE,
      "",
      "Resident memory of the process; with tiering, without mapped files"),
  BUILD_INFO(
      Of.PROCESS,
      "pontoon_build_info",
      Kind.GAUGE,
      "version",
      "Always 1; the label holds the version"),
  CERTIFICATE_EXPIRY(
      Of.PROCESS,
      "pontoon_certificate_expiry_timestamp_seconds",
      Kind.GAUGE,
      "use",
      "Unix time at which the client or peer certificate, or its CA, expires; 0 without TLS"),
  CERTIFICATE_RELOADS(
      Of.PROCESS,
      "pontoon_certificate_reloads_total",
      Kind.COUNT,
      "use,outcome",
      "Certificate reloads, by outcome: ok or failed"),
  TLS_HANDSHAKES(
      Of.PROCESS,
      "pontoon_tls_handshakes_total",
      Kind.COUNT,
      "use,outcome",
      "TLS handshakes, by outcome: ok, failed, timeout, evicted (too many pending) or plain (no"
          + " TLS)"),
  SECRET_HANDSHAKES(
      Of.PROCESS,
      "pontoon_peer_secret_handshakes_total",
      Kind.COUNT,
      "outcome",
      "Handshakes of a process with a peer secret, by the other end's secret: ok, wrong or"
          + " missing"),
  START_TIME(
      Of.PROCESS,
      "process_start_time_seconds",
      Kind.GAUGE,
      "",
      "Unix time at which the process started"),
  CPU_SECONDS(
      Of.PROCESS, "process_cpu_seconds_total", Kind.COUNT, "", "CPU time used by the process"),
  OPEN_FILES(Of.PROCESS, "process_open_fds", Kind.GAUGE, "", "Open file descriptors"),
  OPEN_FILES_MAX(
      Of.PROCESS, "process_max_fds", Kind.GAUGE, "", "Maximum number of open file descriptors"),
  GC(
      Of.PROCESS,
      "jvm_gc_collection_seconds",
      Kind.SUMMARY,
      "gc",
      "Number and total duration of garbage collections"),
  JVM_MEMORY(
      Of.PROCESS,
      "jvm_memory_used_bytes",
      Kind.GAUGE,
      "area",
      "Heap and non-heap memory used by the JVM"),
  JVM_MEMORY_MAX(
      Of.PROCESS,
      "jvm_memory_max_bytes",
      Kind.GAUGE,
      "area",
      "Heap and non-heap memory limits; -1 if unlimited"),
  JVM_THREADS(Of.PROCESS, "jvm_threads_current", Kind.GAUGE, "", "Current number of JVM threads");

  /** What a row is measured of: the first word of each series' labels. */
  public enum Of {
    NODE,
    ROUTER,
    MIRROR,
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
