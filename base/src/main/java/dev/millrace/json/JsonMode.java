package dev.millrace.json;

/** The JSON formats for BSON: the two modes of MongoDB Extended JSON v2, and plain JSON. */
public enum JsonMode {
  /** Numbers as plain JSON numbers, dates of the years 1970 to 9999 as ISO text; types are lost. */
  RELAXED,
  /** Every value keeps its BSON type; the driver calls this {@code EXTENDED}. */
  CANONICAL,
  /** Ordinary JSON, without the wrappers of Extended JSON; see {@link PlainJson}. */
  PLAIN
}
