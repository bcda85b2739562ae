/** The words that settings choose from. */
package io.pontoon.common.config.choice;
