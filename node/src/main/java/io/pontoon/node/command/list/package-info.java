/**
 * List commands. A blocking pop only reports that it found nothing; the package {@code internal}
 * blocks it.
 */
package io.pontoon.node.command.list;
