/**
 * TLS from PEM files, for every connection of Millrace. Start at {@link
 * dev.millrace.tls.internal.TlsContexts}.
 */
package dev.millrace.tls.internal;
