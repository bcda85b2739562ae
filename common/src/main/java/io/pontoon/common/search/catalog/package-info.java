/**
 * The catalog of a cluster's search indexes, and the messages by which routers run queries at
 * groups.
 */
package io.pontoon.common.search.catalog;
