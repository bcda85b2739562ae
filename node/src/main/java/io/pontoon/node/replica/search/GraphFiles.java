package io.pontoon.node.replica.search;

import io.pontoon.node.snapshot.GraphStore;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.NullMarked;

/**
 * What a lane needs to save and load its vector graphs.
 *
 * @param disk runs tasks in order, on the thread that may wait for files
 * @param lane takes a step from any thread, and runs it in a search turn of the lane
 * @param hasRoom whether a file of the given size may be written
 */
@NullMarked
public record GraphFiles(
    GraphStore store, Executor disk, Consumer<Consumer<Slice>> lane, LongPredicate hasRoom) {}
