package dev.millrace.source.mongo.fields;

import dev.millrace.model.Namespace;
import dev.millrace.model.RawValue;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * A view that a pipeline scans like a collection.
 *
 * @param inputs the collections and views that it may read, directly or through other views
 * @param rows reads its first rows
 */
public record ScannedView(Set<Namespace> inputs, Supplier<List<RawValue>> rows) {}
