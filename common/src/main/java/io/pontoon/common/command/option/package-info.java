/**
 * The options of {@code CONFIG}, and their values in the cluster map.
 *
 * <h2>How an option takes effect</h2>
 *
 * <p>{@code CONFIG SET} changes the map, and each leader copies the new options into its log.
 * Replicas that read the map directly would switch at different log positions and diverge.
 *
 * <p>The map remembers each option's last start value, the value in a process's configuration file.
 * So a restart does not undo an operator's {@code CONFIG SET}, and an edited file sets only the
 * options that were edited. Rejected: resetting an option that a file lacks, as is done for users.
 * Nodes and routers have different files, and would reset each other's options.
 */
package io.pontoon.common.command.option;
