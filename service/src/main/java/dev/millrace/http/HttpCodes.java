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
            "No instance answers at `http.host` and `http.port`, or none runs the pipeline that the command needs.",
            "Start it, or pass the file that it was started with."),
        new Code(
            "MR-OTHER-INSTANCE",
            Reaction.REFUSES,
            "The instance at `http.host` and `http.port` runs another configuration, or does not report it. Or its file has a new source or target that was not reloaded.",
            "Use that instance's file and environment variables. Give each configuration its own `http.port`. Restart an instance of another version with this one."),
        new Code(
            "MR-HTTP",
            Reaction.CONTINUES,
            "The pipelines run without the HTTP server, which failed to start.",
            "Report it with the log."),
        new Code(
            "MR-HTTP-PORT",
            Reaction.REFUSES,
            "The HTTP port is in use, or `http.host` is not an address of this machine.",
            "Choose another `http.port`. 0 takes a free one."),
        new Code(
            "MR-HTTP-TLS",
            Reaction.REFUSES,
            "A file of `http.tls` is unusable, a command cannot verify the instance's certificate, or only one side uses HTTPS.",
            "Follow the message. Give commands the instance's configuration."),
        new Code(
            "MR-HTTP-READ-ONLY",
            Reaction.REFUSES,
            "The instance has no configured token, and the request lacks the one from its token file.",
            "Run the command on the instance's machine as its user. Or set `HTTP_TOKEN` or `http.token`, and restart it."),
        new Code(
            "MR-HTTP-TOKEN",
            Reaction.REFUSES,
            "The token is missing or wrong. Changes, documents and `_id`s require it.",
            "Use the instance's configured token, or the one in its token file."),
        new Code(
            "MR-REQUEST",
            Reaction.REFUSES,
            "The request is invalid JSON, exceeds 1 MiB, or has wrong names. Or the instance runs another version.",
            "Compare it with `/api/openapi.yaml`, or use the instance's version."),
        new Code(
            "MR-PIPELINE",
            Reaction.REFUSES,
            "There is no pipeline of this name.",
            "`millrace status` lists the names."),
        new Code(
            "MR-RELOAD-HANDOVER",
            Reaction.REFUSES,
            "The reload would move a collection to a pipeline that may not take its table.",
            "Usually the new pipeline lacks private fields of the old one: add them to its `source.private`. To do without them, first add the collection there, reload, and run `millrace start --overwrite -p NAME`."),
        new Code(
            "MR-RELOAD-RESTART",
            Reaction.REFUSES,
            "Changes of `http`, `log` and `cluster` require a restart.",
            "Restart Millrace, or reload one pipeline with `millrace reload -p NAME`."));
  }
}
