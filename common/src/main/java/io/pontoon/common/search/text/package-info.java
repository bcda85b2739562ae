/** Text analysis that documents and queries share: words, stems, phonetic codes and patterns. */
package io.pontoon.common.search.text;
