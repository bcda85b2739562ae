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
 * <p>A cursor holds finished rows in its router. Reading on from the groups would bound no memory
 * after a sort, and would need state there that survives failovers and slot moves. Only a cursor's
 * position changes, so a transaction that runs again can put it back.
 */
package io.pontoon.common.search.aggregate;
