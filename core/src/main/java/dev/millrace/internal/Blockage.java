package dev.millrace.internal;

/**
 * Why a snapshot cannot advance. Checkpoints and the HTTP API have one status for all these causes,
 * {@code UNREADABLE}, so the {@link Reason} tells them apart.
 */
public enum Blockage {
  UNREADABLE("collections that Millrace may not read"),
  HELD("collections whose changed filter matches no document"),
  PRIVATE("collections that would show private values"),
  REPLACED("collections that are replaced too often");

  private final String heading;

  Blockage(String heading) {
    this.heading = heading;
  }

  public static Blockage of(String encodedReason) {
    return switch (Reason.decode(encodedReason).kind()) {
      case FILTER_HELD -> HELD;
      case PRIVATE_HELD -> PRIVATE;
      case REPLACED -> REPLACED;
      default -> UNREADABLE;
    };
  }

  /** The words before a list of such collections. */
  public String heading() {
    return heading;
  }
}
