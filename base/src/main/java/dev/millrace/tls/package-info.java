/**
 * TLS from PEM files, for every connection of Millrace. Start at {@link
 * dev.millrace.tls.TlsContexts}.
 */
package dev.millrace.tls;
