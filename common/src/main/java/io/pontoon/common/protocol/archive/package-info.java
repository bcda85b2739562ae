/**
 * The messages of continuous backup, between the archiver, a router and the nodes. Some are stored
 * in archives, so their components may only be added to. Must not know how messages travel.
 */
package io.pontoon.common.protocol.archive;
