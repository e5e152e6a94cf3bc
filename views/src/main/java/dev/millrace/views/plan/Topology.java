package dev.millrace.views.plan;

/** What kind of server the views are read from. */
public enum Topology {
  REPLICA_SET,
  SHARDED,
  /** The pipeline uses no change stream, and so names no cluster time in its queries. */
  SCANNED
}
