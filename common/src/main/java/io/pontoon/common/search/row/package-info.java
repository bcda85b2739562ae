/**
 * The values in the rows of an aggregation, and the ports through which an index feeds it with
 * documents. Pure; knows neither indexes nor queries.
 */
package io.pontoon.common.search.row;
