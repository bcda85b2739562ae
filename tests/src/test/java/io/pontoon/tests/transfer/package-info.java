/** {@code pontoon import} against real Redis and Valkey servers, and the tools that judge it. */
package io.pontoon.tests.transfer;
