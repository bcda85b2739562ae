/**
 * Stand-ins for the outside world that tests and the simulator swap in. Called by tests only. Must
 * not know who is tested, nor touch the machine's own disk, clock or network. It is packaged as the
 * artifact {@code common} with the classifier {@code sim}, which servers do not load.
 */
package io.pontoon.common.env.sim;
