/**
 * The contents of a search index: its documents, and the terms, tags, numbers and points of their
 * fields. Start with {@code IndexContents}.
 */
package io.pontoon.node.search.index;
