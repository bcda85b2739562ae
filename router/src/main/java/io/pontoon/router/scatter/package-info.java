/**
 * Splits commands by the groups of their keys, sends the parts and combines the replies. Takes no
 * locks, and knows neither connections nor transactions.
 *
 * <p>A scan asks the owner for the range of slots at the cursor, and for eight times as many ranges
 * in each further round while the page has room. A group stops at the first slot that it no longer
 * serves. {@code KEYS} scans all ranges at once, and asks new owners for what is left.
 *
 * <h2>Scans</h2>
 *
 * <p>A {@code SCAN} cursor is a slot and the first 16 bits of a key's hash, so it does not depend
 * on placement. All replicas seed their hash tables with the cluster's random ID, so any of them
 * can continue within a large slot. The first replicas of a cluster start before the ID is drawn,
 * and return whole slots until they have adopted it. Whoever can read that ID can therefore
 * construct colliding keys.
 *
 * <p>Rejected: a cursor that names a group, which misses slots that move to groups that it has
 * passed; cursors stored in routers, which would not survive a router or a load balancer.
 */
package io.pontoon.router.scatter;
