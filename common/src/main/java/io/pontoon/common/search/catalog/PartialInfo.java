package io.pontoon.common.search.catalog;

import org.jspecify.annotations.NullMarked;

/**
 * One partial result of FT.INFO.
 *
 * @param documents those in the slots that were asked for
 * @param unindexedSlots how many of these slots the backfill has not finished
 * @param pendingVectors these documents' share of the lane's, as are the encoded {@code figures}
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record PartialInfo(
    int group, long documents, int unindexedSlots, long pendingVectors, byte[] figures) {}
