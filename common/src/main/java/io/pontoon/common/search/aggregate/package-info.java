/**
 * FT.AGGREGATE: its arguments, the steps that each group runs, and the steps and reply of the
 * router. Work is counted in units of about 10 ns, so callers can run it in slices.
 */
package io.pontoon.common.search.aggregate;
