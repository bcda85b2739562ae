/** The most expensive input of each command, and what it costs a lane and other clients. */
package io.pontoon.tests.bench.cost;
