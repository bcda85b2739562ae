/**
 * The blocking RESP client of tools, tests and benchmarks, and readers for the replies that tools
 * need. Depends on no other package of {@code ops}.
 */
package io.pontoon.ops.client;
