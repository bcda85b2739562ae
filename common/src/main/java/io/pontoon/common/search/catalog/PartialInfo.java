package io.pontoon.common.search.catalog;

import org.jspecify.annotations.NullMarked;

/**
 * One partial result of FT.INFO.
 *
 * @param documents the number of documents in the requested slots
 * @param unindexedSlots how many of these slots the backfill has not finished
 * @param pendingVectors the lane's pending vectors, scaled to these documents' share of the lane's
 *     index; the encoded {@code figures} are scaled likewise
 */
@NullMarked
@SuppressWarnings("ArrayRecordComponent") // These records are never compared.
public record PartialInfo(
    int group, long documents, int unindexedSlots, long pendingVectors, byte[] figures) {}
