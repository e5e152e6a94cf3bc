/**
 * How a target asks whether a sweep may delete its rows. It calls {@link SweepCheck}, which the
 * engine supplies.
 */
package dev.millrace.sink.internal.sweep;
