/** Large values that arrive from another group in pieces. */
package io.pontoon.node.store.staging;
