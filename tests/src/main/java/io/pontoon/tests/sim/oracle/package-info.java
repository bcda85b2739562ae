/**
 * Simulated clients that send every data command of the command table, and the oracle that checks
 * them: it searches for a serial order in which one keyspace gives the same replies.
 */
package io.pontoon.tests.sim.oracle;
