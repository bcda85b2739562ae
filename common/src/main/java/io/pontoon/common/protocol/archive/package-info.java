/**
 * The messages of continuous backup, between the archiver, a router and the nodes. Some are stored
 * in archives, so components may be added but not changed. Must not know how messages travel.
 */
package io.pontoon.common.protocol.archive;
