/** A lane's replicas, and what it tracks for them: progress, buffers, checksums and reports. */
package io.pontoon.node.lane.replicas;
