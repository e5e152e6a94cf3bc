package dev.millrace.codes.sections;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The error codes of TLS, for the source and all targets. */
public final class TlsCodes implements CodeSection {
  @Override
  public String title() {
    return "TLS";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-TLS-FILE",
            Reaction.STOPS_AT_FIRST_START,
            "A certificate or key file is missing, unreadable or damaged, or its password is wrong. A running pipeline keeps the files that it read earlier.",
            "Correct the file or its password."),
        new Code(
            "MR-TLS-KEY-MISMATCH",
            Reaction.RETRIES,
            "The key does not belong to the certificate, as in the middle of a renewal.",
            "If it lasts, supply the certificate's key."),
        new Code(
            "MR-TLS-HANDSHAKE",
            Reaction.AWAITS_PERSON,
            "The server's certificate has an unknown authority, is expired or revoked, or names another host. Or the server rejects Millrace's certificate.",
            "Follow the message. Millrace reads renewed files at the next attempt."));
  }
}
