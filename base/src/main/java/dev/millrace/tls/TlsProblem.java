package dev.millrace.tls;

import dev.millrace.model.Failure;
import dev.millrace.model.MillraceException;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why a TLS handshake failed. The texts of Java's exceptions decide: most reasons have no class of
 * their own, and MongoDB's driver passes on only the text.
 */
public enum TlsProblem {
  // RFC 8446, section 6.2. A server of TLS 1.2 sends handshake_failure for a missing certificate,
  // but also for much else.
  CLIENT_CERTIFICATE_MISSING("fatal alert: certificate_required"),
  CLIENT_CERTIFICATE_EXPIRED("fatal alert: certificate_expired"),
  CLOSED_WITHOUT_CERTIFICATE("closed after a handshake without a client certificate"),
  CLOSED_AFTER_CERTIFICATE("closed after a handshake with a client certificate"),
  CLIENT_CERTIFICATE_REJECTED(
      "fatal alert: (bad_certificate|unknown_ca|certificate_|unsupported_certificate|decrypt_error|access_denied)"),
  EXPIRED("NotAfter: "),
  NOT_YET_VALID("NotBefore: "),
  REVOKED("Certificate has been revoked"),
  REVOCATION_UNKNOWN("Could not determine revocation status"),
  WRONG_NAME("No subject alternative|No name matching|verified by hostnameverifier"),
  // Java reports a wrong signature if the authority was replaced by one with the same name.
  UNKNOWN_AUTHORITY(
      "unable to find valid certification path|does not chain with any of the trust anchors|signature check failed"),
  OTHER_CERTIFICATE_PROBLEM(
      "PKIX path|ValidatorException|does not permit use for TLS|KeyUsage does not allow"),
  NO_COMMON_PROTOCOL("fatal alert: (protocol_version|handshake_failure|insufficient_security)"),
  TURNED_AWAY("fatal alert: internal_error"),
  NO_TLS("Unsupported or unrecognized SSL message|Unrecognized SSL message");

  /**
   * The names of the user's TLS settings, for messages.
   *
   * @param authority the setting with the file of authorities
   * @param certificate the setting with the client certificate
   */
  public record Names(String authority, String certificate) {}

  private static final int MAX_CAUSES = 20;

  private final Pattern text;

  TlsProblem(String text) {
    this.text = Pattern.compile(text);
  }

  /** The problem that the exception or one of its causes shows. */
  public static Optional<TlsProblem> of(@Nullable Throwable failure) {
    return in(
        Stream.iterate(failure, each -> each != null, Throwable::getCause)
            .limit(MAX_CAUSES)
            .map(Throwable::toString)
            .collect(Collectors.joining("\n")));
  }

  /** The problem that a text with the messages of exceptions shows. */
  public static Optional<TlsProblem> in(String messages) {
    return Stream.of(values()).filter(problem -> problem.text.matcher(messages).find()).findFirst();
  }

  /**
   * The exception message that identifies this problem. Valid only if its pattern is one plain
   * text.
   */
  String identifyingMessage() {
    return text.pattern();
  }

  /**
   * @param server such as "MongoDB at db:27017"
   */
  public MillraceException failure(String server, Names names, @Nullable Throwable cause) {
    return Failure.transientFailure(
        "MR-TLS-HANDSHAKE", "TLS with %s failed: %s".formatted(server, explain(names)), cause);
  }

  /** The reason and the remedy, to follow a colon. */
  public String explain(Names names) {
    return switch (this) {
      case CLIENT_CERTIFICATE_MISSING ->
          "the server requires a client certificate. Set " + names.certificate();
      case CLIENT_CERTIFICATE_EXPIRED ->
          "the server rejected the client certificate, because it has expired. Renew the file in "
              + names.certificate();
      case CLIENT_CERTIFICATE_REJECTED ->
          "the server rejected the client certificate. Check that %s has a certificate that has not expired, of an authority that the server trusts"
              .formatted(names.certificate());
      case CLOSED_WITHOUT_CERTIFICATE ->
          "the server closed the connection after the handshake, probably because it requires a client certificate. Set "
              + names.certificate();
      case CLOSED_AFTER_CERTIFICATE ->
          "the server rejected the client certificate, or ended the connection for another reason right after it got it. Check that %s has a certificate of an authority that the server trusts; the server's log has the reason"
              .formatted(names.certificate());
      case EXPIRED -> "the server's certificate has expired. Renew it on the server";
      case NOT_YET_VALID ->
          "the server's certificate is not valid yet. Check the clock of this machine";
      case REVOKED -> "the server's certificate is revoked. Renew it on the server";
      case REVOCATION_UNKNOWN ->
          "the file of revoked certificates has no current list of the server's authority. Renew that file";
      case WRONG_NAME ->
          "the server's certificate is for another host name. Connect by a name that the certificate has, or issue one that has this name";
      case UNKNOWN_AUTHORITY ->
          "the server's certificate is signed by an unknown authority. Set %s to a file with the certificate of that authority"
              .formatted(names.authority());
      case OTHER_CERTIFICATE_PROBLEM ->
          "the server's certificate is not valid for a TLS server, or uses an algorithm that Java considers too weak. `openssl s_client -showcerts -connect HOST:PORT` shows it";
      case NO_COMMON_PROTOCOL ->
          "the server ended the handshake. It requires a client certificate (%s), or has no version of TLS and no cipher that Java allows"
              .formatted(names.certificate());
      case TURNED_AWAY ->
          "the server ended the handshake with the alert internal_error. A hosted server, such as Atlas, does this if its IP access list lacks the public address of this machine: add it there. Otherwise, see the server's log";
      case NO_TLS -> "the server does not use TLS on this port. Check the port, or turn TLS off";
    };
  }
}
