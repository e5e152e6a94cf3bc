package dev.millrace.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_ABSENT;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Optional;

/** The summary of a pipeline's audit. */
public record AuditInfo(
    String state,
    String summary,
    String error,
    String verdict,
    long differing,
    long missingValueCount,
    long documents,
    long rows,
    long found,
    long repaired,
    @JsonInclude(NON_ABSENT) Optional<List<Collection>> collections) {
  public record Collection(
      String name,
      String verdict,
      String summary,
      String detail,
      Optional<String> checked,
      long differing,
      long missingValueCount,
      Optional<Long> passDocuments,
      Optional<Long> passRows) {}

  /** The answer of {@code audit}. */
  public record Details(
      @JsonUnwrapped @JsonIgnoreProperties("collections") AuditInfo summary,
      int collectionCount,
      List<Collection> collections,
      boolean fieldsHidden,
      List<Row> differences,
      List<Row> repairs) {}

  /** Without the token, a row has neither {@code id} nor {@code fields}. */
  public record Row(
      String collection,
      Optional<String> id,
      String how,
      String found,
      @JsonInclude(NON_ABSENT) Optional<List<String>> fields) {}
}
