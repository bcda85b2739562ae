/**
 * Fault injection: decorators around a node's ports that break what they wrap, as a small file or
 * the command {@code FAULT} says. Used by {@code node.server} when {@code fault.file} or {@code
 * fault.command} is set, and not otherwise. Must not know who uses the ports it breaks.
 */
package io.pontoon.node.fault;
