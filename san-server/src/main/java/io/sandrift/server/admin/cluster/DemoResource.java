package io.sandrift.server.admin.cluster;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.cluster.DemoRequest;
import io.sandrift.volume.api.cluster.DemoView;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Serves {@code /v1/demo}: lists and starts the scenes of {@code sandrift demo}. The route exists
 * only on a demo's servers, which talk to the demo process through files.
 *
 * @param state the file in which the demo lists the available scenes and the running one
 * @param wish the file from which the demo reads the next requested scene
 */
public record DemoResource(Path state, Path wish) implements AdminResource {

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("demo", "/v1/demo")
        .get("/v1/demo", Role.VIEWER, exchange -> exchange.answer(read()))
        .post("/v1/demo", Role.ADMIN, this::play);
  }

  private DemoView read() throws IOException {
    return AnswerJson.read(Files.readAllBytes(state), DemoView.class);
  }

  private void play(Exchange exchange) throws IOException {
    String scene = exchange.body(DemoRequest.class).scene();
    List<String> offered = read().offers().stream().map(DemoView.Offer::scene).toList();
    if (offered.isEmpty()) {
      throw new Problem(409, "the demo is busy; wait for its scene to end, or start it anew");
    }
    if (!offered.contains(scene)) {
      throw new Problem(
          422, "there is no scene '" + Exchange.shortened(scene) + "'; choose from " + offered);
    }
    DurableFiles.replace(wish, scene.getBytes(StandardCharsets.UTF_8));
    exchange.done();
  }
}
