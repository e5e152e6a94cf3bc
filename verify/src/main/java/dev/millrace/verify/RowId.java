package dev.millrace.verify;

import dev.millrace.model.Namespace;

/**
 * Identifies a row and its document.
 *
 * @param key the row's primary key in the target
 */
public record RowId(Namespace namespace, String key) {}
