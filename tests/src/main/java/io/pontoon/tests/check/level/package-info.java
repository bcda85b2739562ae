/** Checks reads at the consistency levels that are weaker than {@code STRONG}. */
package io.pontoon.tests.check.level;
