/** A router's batches: their form in the log, their sessions and their replies. */
package io.pontoon.node.replica.batch;
