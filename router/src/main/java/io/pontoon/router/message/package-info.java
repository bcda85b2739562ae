/**
 * Subscriptions, keyspace events and client-side caching at one router loop: reads the loop's
 * mailboxes at the groups, and tells the clients concerned. It knows no socket and no dispatcher.
 */
package io.pontoon.router.message;
