/** Continuous backup and point-in-time restores, against real clusters and stores. */
package io.pontoon.tests.archive;
