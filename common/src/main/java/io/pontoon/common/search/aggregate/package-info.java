/**
 * FT.AGGREGATE: its arguments, the steps that each group runs, and the steps and reply of the
 * router. Work is counted in units of about 10 ns, so callers can run it in slices.
 *
 * <h2>Where the steps run</h2>
 *
 * <p>Each lane runs the steps up to the first {@code SORTBY} or {@code GROUPBY}, and the router the
 * rest. With {@code KNN} the router first chooses the nearest of all groups. Every reducer's state
 * merges to the same result in any order: sums are exact until one final rounding, and samples and
 * estimates keep the smallest hashes. Floating-point sums or a streaming quantile would depend on
 * where documents live.
 *
 * <p>A cursor holds finished rows in its router. Fetching each page from the groups would save no
 * memory after a sort, and would need state in the groups that survives failovers and slot moves. A
 * read changes only the cursor's position, so a transaction that is retried can reset it.
 */
package io.pontoon.common.search.aggregate;
