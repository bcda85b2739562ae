/**
 * The life cycle of a process that serves: starting its node or router, logging, memory limits,
 * signals and an orderly shutdown. Must not know the command line.
 */
package io.pontoon.ops.process;
