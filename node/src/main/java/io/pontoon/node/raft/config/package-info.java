/**
 * The members of a group. Called by {@code raft}, {@code replica} and {@code lane}. Must not know
 * logs, elections or messages.
 *
 * <p>A joining replica starts with no configuration. If it took the current map as the founding
 * configuration, newcomers could elect each other with empty logs. A removed leader leads until the
 * final configuration is committed, then hands over. A replica that is asked for its vote but has
 * the newer log stands for election, even as a learner. Otherwise a disk lost during a change could
 * leave the group without a leader.
 */
package io.pontoon.node.raft.config;
