/**
 * Evaluates a query's tree. Matchers narrow a bitmap of one window of documents at a time, and then
 * score the remaining documents one by one. Start with {@code Matches}.
 */
package io.pontoon.node.search.match;
