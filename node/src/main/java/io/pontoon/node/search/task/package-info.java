/** The ports between a lane and the queries that it runs in slices. */
package io.pontoon.node.search.task;
