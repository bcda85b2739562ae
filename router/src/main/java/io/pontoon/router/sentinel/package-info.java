/**
 * Redis Sentinel's discovery protocol on a port of its own. It names one router as the master, so
 * that clients find another when theirs cannot serve. The other routers are its replicas.
 */
package io.pontoon.router.sentinel;
