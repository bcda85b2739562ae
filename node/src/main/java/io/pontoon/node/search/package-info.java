/**
 * A search index of one lane. It is derived from the keys of the lane's groups, and pure: time
 * comes in as a value, and budgets count work. Start with {@code SearchIndex}.
 */
package io.pontoon.node.search;
