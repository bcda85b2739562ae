/** The main class of every Pontoon process. Called by the launcher {@code ops/pontoon}. */
package io.pontoon.ops;
