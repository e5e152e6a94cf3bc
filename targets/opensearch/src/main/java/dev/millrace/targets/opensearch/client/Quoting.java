package dev.millrace.targets.opensearch.client;

/** What the error of a request can quote from documents. */
enum Quoting {
  /** The request concerns only definitions of indexes and aliases. */
  NOTHING,
  /** Ids and stored values, which the server puts in brackets or quotes, or after a colon. */
  STORED_VALUES,
  /** Any part of a document in any form, because an ingest pipeline can word its own errors. */
  SENT_DOCUMENTS
}
