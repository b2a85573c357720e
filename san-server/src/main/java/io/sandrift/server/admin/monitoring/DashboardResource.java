package io.sandrift.server.admin.monitoring;

import io.javalin.http.Context;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.volume.dashboard.DashboardFile;
import io.sandrift.volume.dashboard.Manual;

/**
 * Serves the static files of the web dashboard at {@code /}, and the manual. The files are public;
 * the dashboard gets its data from the API with the viewer's token.
 */
public final class DashboardResource implements AdminResource {

  /** Allows only this server's scripts and styles, and forbids framing the page. */
  private static final String POLICY =
      "default-src 'self'; style-src 'self'; img-src 'self' data:; frame-ancestors 'none';"
          + " base-uri 'none'; form-action 'none'";

  @Override
  public void routes(AdminRoutes routes) {
    for (DashboardFile file : DashboardFile.all()) {
      String path = file.name().equals(DashboardFile.INDEX) ? "/" : "/" + file.name();
      routes.page(path, Role.ANYONE, exchange -> answer(exchange.context(), file));
    }
    routes.page(
        "/manual/{file}",
        Role.ANYONE,
        exchange ->
            answer(
                exchange.context(),
                Manual.file(exchange.path("file"))
                    .orElseThrow(() -> new Problem(404, "the manual has no such page"))));
  }

  private static void answer(Context context, DashboardFile file) {
    context
        .header("Content-Security-Policy", POLICY)
        .header("X-Content-Type-Options", "nosniff")
        .header("Referrer-Policy", "no-referrer")
        .header("Cache-Control", "no-cache")
        .contentType(file.contentType())
        .result(file.bytes());
  }
}
