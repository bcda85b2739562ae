/** Hash commands, including the expiry of single fields. */
package io.pontoon.node.command.hash;
