package dev.millrace.api;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The answer of {@code /api/instance}, and the other answers about the process as a whole. */
public record InstanceInfo(String millrace, String instance, String started, String address) {
  public record Cluster(
      String name,
      int size,
      String instance,
      String role,
      Optional<String> leader,
      long election,
      long logPosition,
      String waitingFor,
      List<Member> members) {}

  /** What an instance without a cluster returns in place of {@link Cluster}. */
  public record NoCluster(int size, List<Member> members) {}

  public record Member(String id, String role, String address, String http) {}

  @JsonInclude(NON_EMPTY)
  public record Access(String token, String file, String proof) {}

  public record Health(String status) {}

  public record Readiness(
      String status,
      @JsonInclude(NON_EMPTY) Optional<String> role,
      Map<String, String> pipelines,
      @JsonInclude(NON_EMPTY) Map<String, List<String>> suspended,
      @JsonInclude(NON_EMPTY) List<String> targetSilent,
      @JsonInclude(NON_EMPTY) List<String> stoppedOnRequest) {}
}
