/**
 * What the web console shows: health, topology, traffic and events. All of it comes from the
 * router's memory and the nodes' status replies, so it needs no majority. It knows no HTTP.
 */
package io.pontoon.router.console;
