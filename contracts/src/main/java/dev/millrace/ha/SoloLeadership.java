package dev.millrace.ha;

/** The leadership of a single instance, which is always the leader. */
public final class SoloLeadership implements Leadership {
  /** A leadership that needs no election and is never lost. */
  public static final Lead LEAD =
      new Lead() {
        @Override
        public boolean held() {
          return true;
        }

        @Override
        public void confirm() {}

        @Override
        public boolean prevails() {
          return false;
        }

        @Override
        public void leave() {}

        @Override
        public void onLoss(Runnable action) {}
      };

  @Override
  public Lead await() {
    return LEAD;
  }

  @Override
  public String waitingFor() {
    return "";
  }

  @Override
  public void close() {}
}
