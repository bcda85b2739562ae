/** The options of {@code CONFIG}, and their values in the cluster map. */
package io.pontoon.common.command.option;
