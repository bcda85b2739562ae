/**
 * Splits commands by the groups of their keys, sends the parts and combines the replies. Takes no
 * locks, and knows neither connections nor transactions.
 */
package io.pontoon.router.scatter;
