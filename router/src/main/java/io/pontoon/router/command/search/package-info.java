/** Connects the FT commands of {@code router.search} to clients. */
package io.pontoon.router.command.search;
