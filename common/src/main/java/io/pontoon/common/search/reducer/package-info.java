/**
 * The reducers of GROUPBY. Their states merge to the same result however the rows were divided and
 * ordered. Pure.
 */
package io.pontoon.common.search.reducer;
