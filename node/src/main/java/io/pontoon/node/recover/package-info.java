/**
 * Recovery from the loss of a quorum: the keys that the data directories of surviving nodes hold,
 * and what may be missing; {@link io.pontoon.node.recover.Survivors} is the entrance. Called by
 * {@code ops}. Reads only: must never change a directory, nor speak to a node.
 */
package io.pontoon.node.recover;
