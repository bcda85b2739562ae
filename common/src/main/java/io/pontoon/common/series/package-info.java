/**
 * What nodes, routers and imports share about time series: queries, aggregations, compaction rules
 * and Redis's dump format. It stores nothing. Strings have one character for each byte.
 */
package io.pontoon.common.series;
