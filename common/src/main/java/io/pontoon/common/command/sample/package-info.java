/**
 * Random commands for tests and simulations, made from the syntax in the command table. It is part
 * of the simulator's artifact, and no server loads it.
 */
package io.pontoon.common.command.sample;
