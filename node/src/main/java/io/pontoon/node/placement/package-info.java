/**
 * Where everything should be, as changes that are asked of the map; and how what is becomes what
 * the map says, in steps that are each safe by themselves. Called by {@code lane} and by whoever
 * leads the meta group. Pure; must not know threads, links or disks, nor how liveness is found out.
 *
 * <p>While clients are active, only as many slots move at once as complete in an eighth of a
 * second, in runs between two groups. More would only queue, and keep their slots frozen.
 *
 * <p>Leaders sample slots, and report 128 quantiles of their busiest and largest groups. Splits and
 * load moves edit the ring directly. Groups that the controller adds or merges take or give slots
 * without moving any between the others. {@code SHARDS ADD}, {@code REMOVE} and {@code WEIGHT} even
 * out the whole ring by the weights again.
 *
 * <p>No balancer may worsen an earlier one, so a leader moves for load only in an exchange that
 * keeps the counts, and bytes are evened out by followers.
 */
package io.pontoon.node.placement;
