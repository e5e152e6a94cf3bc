package dev.millrace.targets;

import dev.millrace.settings.Secret;
import dev.millrace.source.PrivateFields;
import dev.millrace.source.Subset;

/**
 * What a target may need to know of the pipeline that it belongs to.
 *
 * @param pipeline its name
 * @param source the connection string of the MongoDB that is read
 * @param severalDatabases whether collections of the same name can come from different databases
 * @param subset the filter and projection that the documents have passed
 * @param privateFields the fields that are hidden in the documents
 * @param hasViews whether the documents are rows of views, whose names need not be collections
 */
public record TargetContext(
    String pipeline,
    Secret source,
    boolean severalDatabases,
    Subset subset,
    PrivateFields privateFields,
    boolean hasViews) {
  /** Creates the context of a pipeline that follows collections. */
  public TargetContext(
      String pipeline,
      Secret source,
      boolean severalDatabases,
      Subset subset,
      PrivateFields privateFields) {
    this(pipeline, source, severalDatabases, subset, privateFields, false);
  }

  /** Creates the context of a pipeline that delivers all documents unchanged. */
  public TargetContext(String pipeline, Secret source, boolean severalDatabases) {
    this(pipeline, source, severalDatabases, Subset.ALL, PrivateFields.NONE);
  }
}
