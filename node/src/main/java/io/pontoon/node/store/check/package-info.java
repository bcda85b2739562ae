/**
 * Structural checks of stored values and of the ownership of their pages. They only read, and the
 * store does not depend on them.
 */
package io.pontoon.node.store.check;
