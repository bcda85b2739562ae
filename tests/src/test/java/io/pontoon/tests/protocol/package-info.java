/**
 * Protocols as small models, of which every order of events is tried. Nobody calls this. Must not
 * know the product's classes: the simulator is for those.
 */
package io.pontoon.tests.protocol;
