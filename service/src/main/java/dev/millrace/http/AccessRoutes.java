package dev.millrace.http;

import dev.millrace.api.InstanceInfo.Access;
import dev.millrace.client.TokenProof;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.Optional;

/** The routes at which commands and the web page learn which token they need, and test theirs. */
record AccessRoutes(ControlOptions control) {
  void addTo(RoutesConfig routes) {
    routes.get(TokenProof.PATH, context -> Json.answer(context, view(context)));
    // As for every POST, TokenGuard has checked the token.
    routes.post(
        TokenProof.PATH, context -> Json.answer(context, ApiResponse.done("the token is right")));
  }

  private Access view(Context context) throws UnknownHostException {
    if (control.token().get().isPresent()) {
      return new Access("configured", "", "");
    }
    Optional<GeneratedToken> generated = TokenGuard.generatedFor(context, control);
    Optional<Path> file = generated.flatMap(GeneratedToken::file);
    if (file.isEmpty()) {
      return new Access("none", "", "");
    }
    String proof = "";
    String challenge = context.queryParam("challenge");
    InetAddress own = InetAddress.getByName(context.req().getLocalAddr());
    InetAddress peer = InetAddress.getByName(context.req().getRemoteAddr());
    // Answer the caller's challenge with a value derived from the token. It proves to a CLI command
    // that this process wrote the token file, so the command can safely send the token here. Only
    // local callers get the proof: another machine may share the folder, but must not send the
    // token over the network.
    if (challenge != null && (peer.isLoopbackAddress() || peer.equals(own))) {
      InetSocketAddress called = new InetSocketAddress(own, context.req().getLocalPort());
      proof = TokenProof.of(generated.orElseThrow().token(), challenge, called);
    }
    return new Access("generated", file.get().toString(), proof);
  }
}
