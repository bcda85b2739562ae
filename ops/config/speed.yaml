# A node that does not wait for its disk. Acknowledged writes survive a crash of processes, but
# recent ones can be lost when machines lose power.
# Add node.id, cluster.nodes and data-dir, then: pontoon node --config speed.yaml
# Start routers with --wal.fsync os too, so that CONFIG GET appendfsync reports it.

# The operating system decides when the log reaches the disk. everysec bounds the loss to a second.
wal.fsync: os

# Serve STRONG reads under the leader's lease, without a message.
raft.lease: on

# Compare the replicas' checksums rarely.
raft.checksum-every: 10m

# Rare snapshots cost less processor time, and make a restart longer.
snapshot.after-bytes: 128mb
snapshot.after-age: 2h
