package dev.millrace.http;

import dev.millrace.codes.Code;
import dev.millrace.codes.CodeSection;
import dev.millrace.codes.Reaction;
import java.util.List;

/** The codes of the HTTP API and of the commands that use it. */
public final class HttpCodes implements CodeSection {
  @Override
  public String title() {
    return "Commands to a running instance";
  }

  @Override
  public List<Code> codes() {
    return List.of(
        new Code(
            "MR-NO-INSTANCE",
            Reaction.REFUSES,
            "No Millrace answers at `http.host` and `http.port`; or no instance runs the pipeline, and the command cannot run it.",
            "Start it, or pass the configuration file that it was started with."),
        new Code(
            "MR-OTHER-INSTANCE",
            Reaction.REFUSES,
            "The instance at `http.host` and `http.port` runs another configuration or does not report it, or the source or target in its file has changed since the last reload. The command has changed nothing.",
            "Give the command the file and the environment variables of that instance. Give each configuration its own `http.port`. Restart an instance older than 1.0 with this version."),
        new Code(
            "MR-HTTP",
            Reaction.CONTINUES,
            "The HTTP server could not start. The pipelines run without it.",
            "Report it with the log."),
        new Code(
            "MR-HTTP-PORT",
            Reaction.REFUSES,
            "The HTTP port is in use, or `http.host` is not an address of this machine.",
            "Choose another `http.port`. 0 takes a free one."),
        new Code(
            "MR-HTTP-TLS",
            Reaction.REFUSES,
            "A file of `http.tls` cannot be used, a command cannot verify an instance's certificate, or only one side uses HTTPS.",
            "Follow the message. Give commands the configuration that the instance was started with."),
        new Code(
            "MR-HTTP-READ-ONLY",
            Reaction.REFUSES,
            "The instance has no configured token, and the request lacks the one from its token file.",
            "Run the command on the instance's machine as its user. Or set `HTTP_TOKEN` or `http.token`, and restart it."),
        new Code(
            "MR-HTTP-TOKEN",
            Reaction.REFUSES,
            "The token is missing or wrong. Changes require it, and so do documents and their `_id`s.",
            "Use the token that the instance was started with, or else the one in its token file."),
        new Code(
            "MR-REQUEST",
            Reaction.REFUSES,
            "The request is not valid JSON, is larger than 1 MiB, or contains wrong names. Or the instance runs an older release, which does not know it.",
            "Correct what the message names. `/api/openapi.yaml` describes each request."),
        new Code(
            "MR-PIPELINE",
            Reaction.REFUSES,
            "There is no pipeline of this name.",
            "`millrace status` lists the names."),
        new Code(
            "MR-RELOAD-HANDOVER",
            Reaction.REFUSES,
            "The reload would take a collection from one pipeline, and the pipeline that includes it"
                + " instead would be refused its table. Nothing was changed.",
            "The message names the reason. Usually the new pipeline lacks the private fields of the"
                + " old one: add them to its `source.private`. To hand the table over without them,"
                + " add the collection to the new pipeline first, reload, and run `millrace start --overwrite -p NAME`."),
        new Code(
            "MR-RELOAD-RESTART",
            Reaction.REFUSES,
            "Changes of `http`, `log` and `cluster` require a restart of Millrace.",
            "Restart Millrace. To apply the changes of one pipeline only, run `millrace"
                + " reload -p NAME`."));
  }
}
