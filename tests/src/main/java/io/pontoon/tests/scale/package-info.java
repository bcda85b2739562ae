/**
 * {@code pontoon simulate --scale}: counts the messages, bytes, sockets and rounds of a cluster,
 * and models a cluster that is too large for the full simulator. {@link
 * io.pontoon.tests.scale.ScaleRun} is the entrance.
 */
package io.pontoon.tests.scale;
