/** Transfers keys and values between servers and files, and reports the result. */
package io.pontoon.ops.transfer.key;
