package dev.millrace.connect.heartbeat;

import org.apache.kafka.connect.data.Struct;

/** The content of a replaced connector's heartbeats, whose schemas a registry may already have. */
public interface HeartbeatStructs {
  Struct key();

  Struct value();
}
