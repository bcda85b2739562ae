/** What a lane sends and receives: Raft messages, snapshot chunks and replies. */
package io.pontoon.node.lane.wire;
