/**
 * What a leader keeps in memory so that pipelines over several groups take effect in order:
 * reserved keys, and recent changes. Nothing here is replicated. Pure; used by {@code
 * node.replica}.
 */
package io.pontoon.node.run;
