/**
 * Keeps a lane's search indexes up to date with its replicas' keys, and runs queries on them in
 * slices. All of it is derived state: applying an entry only marks keys, and never reads an index.
 */
package io.pontoon.node.replica.search;
