/** Set commands, including union, intersection and difference. */
package io.pontoon.node.command.set;
