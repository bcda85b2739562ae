/** The tasks that answer search commands in one group: ranking, loading and highlighting rows. */
package io.pontoon.node.search.query;
