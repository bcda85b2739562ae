/**
 * Splits commands by the groups of their keys, sends the parts and combines the replies. Takes no
 * locks, and knows neither connections nor transactions.
 *
 * <p>A scan asks the owner for the range of slots at the cursor, and for eight times as many ranges
 * in each further round while the page has room. A group stops at the first slot that it no longer
 * serves. {@code KEYS} scans all ranges at once, and asks new owners for what is left.
 */
package io.pontoon.router.scatter;
