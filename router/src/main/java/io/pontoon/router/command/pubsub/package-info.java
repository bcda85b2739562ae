/** The handlers of publish and subscribe, and of CLIENT TRACKING. */
package io.pontoon.router.command.pubsub;
