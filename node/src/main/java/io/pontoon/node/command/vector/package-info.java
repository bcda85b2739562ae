/**
 * Vector sets and their commands. The stored value has no graph: each replica derives its own,
 * which serves only replies that are allowed to differ between replicas.
 */
package io.pontoon.node.command.vector;
