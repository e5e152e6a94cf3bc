package dev.millrace.skips;

import org.w3c.dom.Element;

/**
 * A test that did not run, as Surefire or Failsafe reports it.
 *
 * @param testClass without its package
 */
record Skip(String testClass, String reason) {
  /** A condition leaves a message; a failed assumption leaves its stack trace. */
  static Skip of(Element skipped) {
    String testClass = ((Element) skipped.getParentNode()).getAttribute("classname");
    String reason = skipped.getAttribute("message") + skipped.getTextContent();
    return new Skip(
        testClass.replaceFirst("^([a-z]+\\.)+", ""), reason.strip().lines().findFirst().orElse(""));
  }
}
