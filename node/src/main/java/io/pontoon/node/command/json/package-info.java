/** The commands and the dump format of JSON documents, which {@code store.json} holds. */
package io.pontoon.node.command.json;
