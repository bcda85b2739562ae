/**
 * Runs the real archiver and restore in a simulated world, with an object store that fails. Each
 * restored point must be a prefix of the clients' history. Called by the world's clients.
 */
package io.pontoon.tests.sim.archive;
