/**
 * What groups tell routers unasked: published messages, keyspace events and invalidations, as
 * values and as bytes. Nodes write them and routers read them; nothing here knows either.
 */
package io.pontoon.common.message;
