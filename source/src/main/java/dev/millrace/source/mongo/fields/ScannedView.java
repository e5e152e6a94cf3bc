package dev.millrace.source.mongo.fields;

import dev.millrace.model.Namespace;
import java.util.Set;

/**
 * A view that a pipeline scans like a collection.
 *
 * @param inputs the collections and views that it may read, directly or through other views
 */
public record ScannedView(Set<Namespace> inputs, FieldSample rows) {}
