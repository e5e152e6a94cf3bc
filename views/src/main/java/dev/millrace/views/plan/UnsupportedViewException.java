package dev.millrace.views.plan;

/** Millrace cannot keep a view right. The message continues "…, because". It quotes no value. */
public final class UnsupportedViewException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String code;

  UnsupportedViewException(String code, String reason) {
    super(reason);
    this.code = code;
  }

  public String code() {
    return code;
  }
}
