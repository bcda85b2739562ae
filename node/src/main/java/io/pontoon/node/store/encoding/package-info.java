/** The packed forms of collections' elements. */
package io.pontoon.node.store.encoding;
