/** One connection's settings, transaction and limits. */
package io.pontoon.router.request.state;
