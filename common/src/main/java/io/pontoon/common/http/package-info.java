/** An HTTP/1.1 server on which no client, however slow, can hold up another. It knows no routes. */
package io.pontoon.common.http;
