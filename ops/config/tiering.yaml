# A node that holds ten times more data than memory, for a machine with 16 GB and a local SSD of 300 GB.
# Add node.id, cluster.nodes and data-dir, then: pontoon node --config tiering.yaml

# All data of the node. Idle values move to files in the data directory.
tiering.data-max: 50gb

# The data in memory. The rest of the machine's memory caches the files.
memory.max: 5gb
