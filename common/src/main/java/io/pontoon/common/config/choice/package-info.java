/** The enums of settings that have a fixed choice of values. */
package io.pontoon.common.config.choice;
