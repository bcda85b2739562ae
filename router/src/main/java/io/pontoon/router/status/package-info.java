/**
 * What a router records and reports about itself and the nodes: counters, the slow log, latencies
 * and health. Must not know clients or handlers.
 */
package io.pontoon.router.status;
