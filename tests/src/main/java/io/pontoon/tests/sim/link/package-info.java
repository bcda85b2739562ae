/**
 * Worlds that check availability. One fault of a zone, a host or a link lasts for many seconds, and
 * every router that could be served meanwhile must be.
 */
package io.pontoon.tests.sim.link;
