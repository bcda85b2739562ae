/**
 * What a group keeps for router loops: who has subscribed to what, and the notices that each loop
 * has yet to read. Replicated state, and pure; it knows no command and no connection.
 */
package io.pontoon.node.message;
