/**
 * Socket basics that peer links, client ports, TLS and HTTP share: the choice of Netty transport,
 * keep-alive, half-close and accept failures. Knows no protocol.
 */
package io.pontoon.common.socket;
