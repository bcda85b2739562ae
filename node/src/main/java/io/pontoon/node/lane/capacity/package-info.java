/** What all lanes know about a node's memory, disk and health. */
package io.pontoon.node.lane.capacity;
