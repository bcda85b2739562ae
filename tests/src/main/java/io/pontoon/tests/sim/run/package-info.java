/** The kinds of simulation, and {@code pontoon simulate}. */
package io.pontoon.tests.sim.run;
