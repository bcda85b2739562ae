/** The simulator's events, randomness, faults and replies. */
package io.pontoon.tests.sim.base;
