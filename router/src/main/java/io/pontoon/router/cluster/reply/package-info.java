/** Replies and failures as the router sees them. */
package io.pontoon.router.cluster.reply;
