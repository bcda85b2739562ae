/** The simulated clients, their histories, and the checks at the end of a run. */
package io.pontoon.tests.sim.work;
