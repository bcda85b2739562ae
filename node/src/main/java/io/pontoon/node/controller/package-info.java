/**
 * What the leader of the meta group does besides Raft: it runs placement, and takes what users ask
 * of the map. Called by {@code server}. Must not know links, disks or lanes.
 *
 * <p>The controller polls every node for a {@code LoadReport}. Nodes do not push it, because most
 * of them do not know where the controller runs. Reports stay in memory: in the map they would cost
 * a log entry each second. A new controller waits up to 5 s for them, and a node without a report
 * receives nothing.
 */
package io.pontoon.node.controller;
