package io.sandrift.volume.cli.mirroring;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.mirrors.DemotionRequest;
import io.sandrift.volume.api.mirrors.MirrorChangeRequest;
import io.sandrift.volume.api.mirrors.MirrorDrill;
import io.sandrift.volume.api.mirrors.MirrorDrillRequest;
import io.sandrift.volume.api.mirrors.MirrorList;
import io.sandrift.volume.api.mirrors.MirrorPruneRequest;
import io.sandrift.volume.api.mirrors.MirrorReleaseRequest;
import io.sandrift.volume.api.mirrors.MirrorRequest;
import io.sandrift.volume.api.mirrors.MirrorView;
import io.sandrift.volume.api.mirrors.PairLimitsRequest;
import io.sandrift.volume.api.mirrors.PairRequest;
import io.sandrift.volume.api.mirrors.PairTokenRequest;
import io.sandrift.volume.api.mirrors.PairTokenView;
import io.sandrift.volume.api.mirrors.PairView;
import io.sandrift.volume.api.mirrors.PromotionRequest;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.util.List;
import java.util.StringJoiner;

/** The admin API's routes for pairs and mirrors, with typed answers. Safe for all threads. */
final class MirrorApi {

  private static final String MIRRORS = "/v1/mirrors";
  private static final String PAIRS = "/v1/pairs";

  private final AdminClient server;

  MirrorApi(AdminClient server) {
    this.server = server;
  }

  Answer<PairTokenView> createToken(PairTokenRequest request) {
    return server.post("/v1/pair-tokens", request, PairTokenView.class);
  }

  Answer<PairView> pair(PairRequest request) {
    return server.post(PAIRS, request, PairView.class);
  }

  Answer<PairView> limit(String pair, PairLimitsRequest limits) {
    return server.put(path(PAIRS, pair) + "/limits", limits, PairView.class);
  }

  void unpair(String pair, boolean isForced) {
    server.delete(path(PAIRS, pair) + (isForced ? "?force=true" : ""));
  }

  Answer<MirrorList> list() {
    return server.get(MIRRORS, MirrorList.class);
  }

  /** The mirror, with what this site last heard from the other. */
  Answer<MirrorView> get(String mirror) {
    return server.get(path(MIRRORS, mirror), MirrorView.class);
  }

  /** The mirror, after the server has asked the other site. */
  Answer<MirrorView> refresh(String mirror) {
    return server.get(path(MIRRORS, mirror) + "?refresh=true", MirrorView.class);
  }

  Answer<MirrorView> create(MirrorRequest request) {
    return server.post(MIRRORS, request, MirrorView.class);
  }

  Answer<MirrorView> set(String mirror, MirrorChangeRequest properties) {
    return server.put(path(MIRRORS, mirror) + "/properties", properties, MirrorView.class);
  }

  void delete(String mirror, boolean isForced, boolean deletesPoints) {
    StringJoiner query = new StringJoiner("&", "?", "").setEmptyValue("");
    if (isForced) {
      query.add("force=true");
    }
    if (deletesPoints) {
      query.add("deletePoints=true");
    }
    server.delete(path(MIRRORS, mirror) + query);
  }

  Answer<MirrorView> demote(String mirror, boolean isForced) {
    return act(mirror, "demote", new DemotionRequest(isForced));
  }

  Answer<MirrorView> promote(String mirror, PromotionRequest request) {
    return act(mirror, "promote", request);
  }

  Answer<MirrorView> release(String mirror, List<VolumeName> volumes) {
    return act(
        mirror,
        "release",
        new MirrorReleaseRequest(volumes.stream().map(VolumeName::value).toList()));
  }

  Answer<MirrorView> prune(String mirror, String through) {
    return act(mirror, "prune", new MirrorPruneRequest(through));
  }

  Answer<MirrorView> sync(String mirror) {
    return act(mirror, "sync", ApiRequest.empty());
  }

  Answer<MirrorView> verify(String mirror) {
    return act(mirror, "verify", ApiRequest.empty());
  }

  Answer<MirrorView> adopt(String mirror) {
    return act(mirror, "adopt", ApiRequest.empty());
  }

  Answer<MirrorDrill> test(String mirror, MirrorDrillRequest request) {
    return server.post(path(MIRRORS, mirror) + "/test", request, MirrorDrill.class);
  }

  private Answer<MirrorView> act(String mirror, String action, ApiRequest request) {
    return server.post(path(MIRRORS, mirror) + "/" + action, request, MirrorView.class);
  }

  private static String path(String collection, String name) {
    // Such a name would address another resource.
    if (name.matches("\\.*")) {
      throw new CommandFailure(
          ExitCode.USAGE, "'" + name + "' is no name; 'sandrift mirror status' lists the names");
    }
    return collection + "/" + ApiPaths.encoded(name);
  }
}
