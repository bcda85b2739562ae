/**
 * Who a client is: the users as a router has them, passwords checked off the event loops, start
 * values, changes of users, and the log of what was denied. Called by the router's commands and
 * connections, and knows neither.
 *
 * <h2>Where users are stored</h2>
 *
 * <p>Users are part of the cluster map, so every permission check is local. Routers hash passwords,
 * which never reach a log in plain text. The hash is PBKDF2 over the password's SHA-256, so Redis
 * ACL files can be imported. A restricted user's permissions travel with each script, so that it
 * can still run in a group.
 *
 * <p>Rejected: checking again at the nodes, since routers are trusted peers; account lockouts,
 * which let anyone lock out anyone.
 */
package io.pontoon.router.auth;
