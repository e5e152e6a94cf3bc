package dev.millrace.owner;

/**
 * What a {@link Writer} records only if it has private fields, or was removed. The records of 1.2.0
 * and earlier releases have none of it.
 *
 * @param collections the part of the pipeline's scope that names its collections; empty if it has
 *     no private fields
 * @param naming its {@link OwnerStore#naming}; empty if it has no private fields
 * @param isRemoved whether {@code millrace remove} has left this record to protect the tables
 */
public record WriterDetails(String collections, String naming, boolean isRemoved) {
  static final WriterDetails NONE = new WriterDetails("", "", false);

  WriterDetails removed() {
    return new WriterDetails(collections, naming, true);
  }
}
