package io.sandrift.server.admin.http;

import io.javalin.config.JavalinConfig;
import io.javalin.config.RoutesConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import io.javalin.http.MethodNotAllowedResponse;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.mirroring.state.MirrorException;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.LineageException;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Installs the admin API's exception handlers, which turn every failure into an {@code
 * application/problem+json} response.
 */
final class ExceptionHandlers {

  private static final Logger log = LoggerFactory.getLogger(ExceptionHandlers.class);

  private ExceptionHandlers() {}

  static void install(JavalinConfig config) {
    config.router.javaLangErrorHandler(ExceptionHandlers::handleError);
    RoutesConfig routes = config.routes;
    routes.exception(Problem.class, (problem, context) -> answer(context, problem));
    routes.exception(
        CatalogException.class, (failure, context) -> answer(context, Problem.of(failure)));
    routes.exception(
        LineageException.class, (refusal, context) -> answer(context, Problem.of(refusal)));
    routes.exception(
        VolumeRefusedException.class, (refusal, context) -> answer(context, Problem.of(refusal)));
    routes.exception(
        MirrorException.class, (refusal, context) -> answer(context, Problem.of(refusal)));
    routes.exception(HttpResponseException.class, ExceptionHandlers::refused);
    routes.exception(
        Exception.class,
        (failure, context) -> {
          if (!FaultHandler.reportIfBug("An admin request", failure)) {
            log.error("{} {} failed", context.method(), context.path(), failure);
          }
          answer(context, unexpected());
        });
  }

  private static Problem unexpected() {
    return new Problem(500, "the server failed to carry this out; its log says why");
  }

  /** For example, a class is missing because the server's files were replaced. */
  private static void handleError(HttpServletResponse response, Error error) {
    FaultHandler.report("An admin request", error);
    response.setStatus(500);
    response.setContentType(Problem.CONTENT_TYPE);
    try {
      response.getOutputStream().write(unexpected().body());
    } catch (IOException e) {
      log.debug("The client has left", e);
    }
  }

  /** Javalin's own refusals: an unknown path, a wrong method, a body that is too long. */
  private static void refused(HttpResponseException refusal, Context context) {
    int status = refusal.getStatus();
    String detail =
        switch (status) {
          case 404 -> "there is nothing at " + context.path() + "; /v1 lists what there is";
          case 405 -> {
            String allowed = allowed(refusal);
            context.header("Allow", allowed);
            yield context.method() + " isn't possible at " + context.path() + "; try " + allowed;
          }
          case 413 -> "the body is longer than " + AdminRoutes.MAX_BODY_BYTES + " bytes";
          default -> String.valueOf(refusal.getMessage());
        };
    answer(context, new Problem(status, detail));
  }

  private static String allowed(HttpResponseException refusal) {
    @Nullable String methods =
        refusal instanceof MethodNotAllowedResponse
            ? refusal.getDetails().get("availableMethods")
            : null;
    return methods == null ? "GET" : String.join(", ", List.of(methods.split("[, ]+")));
  }

  private static void answer(Context context, Problem problem) {
    context.status(problem.status());
    context.result(problem.body());
    context.contentType(Problem.CONTENT_TYPE);
  }
}
