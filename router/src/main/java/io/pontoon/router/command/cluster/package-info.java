/** The handlers of commands that show or change the cluster: CLUSTER, NODES, SHARDS and others. */
package io.pontoon.router.command.cluster;
