/**
 * A connection's pipeline: its commands for groups are queued as steps, and travel in runs that
 * keep their order. Handlers add steps; this package knows neither handlers nor sockets.
 */
package io.pontoon.router.pipeline;
