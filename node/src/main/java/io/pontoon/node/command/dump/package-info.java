/** {@code DUMP} and {@code RESTORE}: conversion between stored values and Redis's RDB format. */
package io.pontoon.node.command.dump;
