/**
 * The real archiver and restore in a simulated world, with a store that fails and clients whose
 * history each restored point must be a prefix of. Called by the world's clients.
 */
package io.pontoon.tests.sim.archive;
