/**
 * TLS from PEM files, for every connection of Millrace. Start at {@link
 * dev.millrace.internal.tls.TlsContexts}.
 */
package dev.millrace.internal.tls;
