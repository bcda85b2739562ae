/** Checks reads below the strong level. */
package io.pontoon.tests.check.level;
