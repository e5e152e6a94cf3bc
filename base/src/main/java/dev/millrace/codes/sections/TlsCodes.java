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
            "A file with a certificate or key is missing, unreadable or damaged, or the key's password is wrong. A running pipeline continues with the files that it read earlier.",
            "Correct the file that the message names, or its password."),
        new Code(
            "MR-TLS-KEY-MISMATCH",
            Reaction.RETRIES,
            "The key does not belong to the certificate, as when a renewal has replaced only one of them.",
            "Wait. If it stays, give Millrace the key that the certificate was issued for."),
        new Code(
            "MR-TLS-HANDSHAKE",
            Reaction.AWAITS_PERSON,
            "The server's certificate is of an unknown authority, has expired, is revoked or names another host; or the server rejects Millrace's certificate.",
            "Correct what the message names. Millrace reads renewed files at the next attempt."));
  }
}
