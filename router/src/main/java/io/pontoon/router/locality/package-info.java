/**
 * Observes which keys commands use together, so that the cluster can keep them in one group. It
 * only informs placement: no command depends on it for its result. Knows no connection.
 */
package io.pontoon.router.locality;
