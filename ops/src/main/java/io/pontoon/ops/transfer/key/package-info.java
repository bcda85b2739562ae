/** Keys and values on their way between servers and files, and the report about them. */
package io.pontoon.ops.transfer.key;
