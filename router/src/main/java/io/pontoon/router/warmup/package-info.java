/** The built-in workload that warms a router's code, and the node without data that answers it. */
@NullMarked
package io.pontoon.router.warmup;

import org.jspecify.annotations.NullMarked;
