/** The REST API and the web console, over real sockets. */
package io.pontoon.tests.http;
