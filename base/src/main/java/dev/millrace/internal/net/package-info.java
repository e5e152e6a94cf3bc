/**
 * Explains why a network connection to a server has failed.
 *
 * <p>Start at {@code ConnectionProblem}. {@code TlsHello} tests whether a server responds to TLS.
 */
package dev.millrace.internal.net;
