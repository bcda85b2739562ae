/**
 * The query language of FT.SEARCH and FT.AGGREGATE in dialects 1 to 4, and the options of
 * FT.SEARCH. Start with {@code SearchRequest} and {@code QueryParser}.
 */
package io.pontoon.common.search.query;
