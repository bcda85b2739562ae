/**
 * The search index of one group. It is derived from the group's keys, and pure: time comes in as a
 * value, and budgets count work. Start with {@code SearchIndex}.
 */
package io.pontoon.node.search;
