/** {@code pontoon bench}: closed-loop clients, and the latencies that they see. */
package io.pontoon.ops.load;
