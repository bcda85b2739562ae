# A node that loses no acknowledged write, even if all machines lose power at once.
# Add node.id, cluster.nodes and data-dir, then: pontoon node --config durability.yaml

# Sync the log on a majority before each reply.
wal.fsync: always

# Confirm every STRONG read with a majority, so that reads do not depend on clock rates.
raft.lease: off

# Compare the replicas' checksums twice a minute.
raft.checksum-every: 30s

# Frequent snapshots keep the log, and so a restart, short.
snapshot.after-bytes: 32mb
snapshot.after-age: 30m

# On SIGTERM, wait while a group would lose its majority without this node.
node.stop-wait: 1m
