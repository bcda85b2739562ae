/** Checks that queues and messages lose and repeat nothing. */
package io.pontoon.tests.check.queue;
