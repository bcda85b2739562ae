/** The commands that are blocked in a group, by key and in order. */
package io.pontoon.node.blocked;
