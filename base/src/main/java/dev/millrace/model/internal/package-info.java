/**
 * Values that the engine and the sources exchange, and that are no part of the API. Like the rest
 * of the model, they depend only on BSON and the JDK.
 */
package dev.millrace.model.internal;
