/**
 * TLS for clients and among peers: certificates from PEM files that may change, handshakes off the
 * event loops, and who is taken for a peer. Whoever opens a socket calls it. Must not know what is
 * said on a connection.
 */
package io.pontoon.common.tls;
