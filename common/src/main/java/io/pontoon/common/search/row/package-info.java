/** The rows of an aggregation: their values, order, encoding and memory. */
package io.pontoon.common.search.row;
