/**
 * Redis Sentinel's discovery protocol on a port of its own. It names one router as the master, so
 * that clients find another when theirs has died. It serves no data.
 */
package io.pontoon.router.sentinel;
