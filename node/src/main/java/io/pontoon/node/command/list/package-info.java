/** List commands. A blocking pop only reports that it found nothing; {@code internal} blocks it. */
package io.pontoon.node.command.list;
