/** Stream commands, including consumer groups. */
package io.pontoon.node.command.stream;
