/**
 * A cluster on this machine: its directory, ports, test certificates and processes. Used by {@code
 * pontoon cluster}, {@code pontoon dev} and the tests. Must not know the command line.
 */
package io.pontoon.ops.local;
