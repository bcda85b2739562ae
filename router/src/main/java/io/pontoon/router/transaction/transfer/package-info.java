/**
 * The three ways to execute a command that needs in one group what another holds: by single
 * elements, by fetching whole values, and by staging large values in pieces. They decide what is
 * sent; the transaction sends it.
 */
package io.pontoon.router.transaction.transfer;
