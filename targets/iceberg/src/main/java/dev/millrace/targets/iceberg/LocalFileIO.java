package dev.millrace.targets.iceberg;

import dev.millrace.targets.iceberg.storage.LocalFiles;

/** The name by which settings select {@link LocalFiles}, as the catalog's {@code io-impl}. */
public final class LocalFileIO extends LocalFiles {}
