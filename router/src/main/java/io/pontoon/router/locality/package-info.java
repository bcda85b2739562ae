/**
 * Observes which keys commands use together, so that the cluster can keep them in one group. It
 * only informs placement: no command depends on it for its result. Knows no connection.
 *
 * <h2>When slots are pinned</h2>
 *
 * <p>Routers count the slot sets of multi-key commands, {@code MULTI} blocks, scripts, and
 * pipelines of up to eight commands on an unshared connection. A client blocked on several groups
 * counts once a second. A quiet set is pinned after about eight uses, unless its slots are also
 * combined with many others.
 *
 * <ul>
 *   <li>Group: A new pin goes to the group with the fewest active pins for its weight. A group gets
 *       at most twice its share of the pinned slots, or 64 if that is more.
 *   <li>Merging: Sets that share a slot become one pin, unless the set has less than a twentieth of
 *       the traffic that would move. So a monitoring query does not pull busy queues together.
 *   <li>Expiry: A slot is released after 24 hours without joint use, or 10 minutes if another set
 *       needs room. A new meta leader restarts these timers. Slots of a script's undeclared keys
 *       expire too, and are pinned again within seconds.
 *   <li>Adding or removing groups: A pin follows its position on the ring. Its slots move one by
 *       one, so commands briefly span groups.
 *   <li>{@code placement.pins: manual}: Turns automatic pins off; set it on all nodes. Existing
 *       pins stay until they expire or are removed.
 * </ul>
 */
package io.pontoon.router.locality;
