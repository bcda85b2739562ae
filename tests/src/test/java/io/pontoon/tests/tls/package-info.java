/** TLS: who gets in and who does not, and certificates that change while clients work. */
package io.pontoon.tests.tls;
