/** FT.SPELLCHECK: the words of a query, and the similar words of an index and of dictionaries. */
package io.pontoon.common.search.spelling;
