/** {@code millrace copy} and {@code millrace init}: a pipeline from two addresses. */
package dev.millrace.cli.copy;
