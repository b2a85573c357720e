package io.sandrift.server.admin.sessions;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.distribution.ClientLink;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.DistributionException;
import io.sandrift.server.distribution.IntakeInfo;
import io.sandrift.server.distribution.ServicePolicy;
import io.sandrift.server.distribution.policy.PolicyCatalog;
import io.sandrift.server.distribution.policy.PolicyKind;
import io.sandrift.server.distribution.policy.PolicySpec;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.volume.api.sessions.PolicyList;
import io.sandrift.volume.api.sessions.PolicyRequest;
import io.sandrift.volume.api.sessions.PolicyView;
import io.sandrift.volume.catalog.VolumeProperties;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Serves {@code /v1/policies}: shows and sets the policy that distributes clients among the
 * servers, for each service class (a group of volumes that share a policy and rate limits).
 */
public final class PoliciesResource implements AdminResource {

  private static final Pattern SERVICE = Pattern.compile("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?");

  private final Distribution distribution;
  private final PresentedTargets targets;

  /**
   * @param targets every volume's, each with its service class
   */
  public PoliciesResource(Distribution distribution, PresentedTargets targets) {
    this.distribution = Objects.requireNonNull(distribution);
    this.targets = Objects.requireNonNull(targets);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("policies", "/v1/policies")
        .get("/v1/policies", Role.VIEWER, this::list)
        .get("/v1/policies/{service}", Role.VIEWER, this::show)
        .put("/v1/policies/{service}", Role.OPERATOR, this::set);
  }

  private void list(Exchange exchange) {
    List<IntakeInfo> intakes = DistributionCalls.answerTo(distribution.intakes());
    Map<String, ServicePolicy> all = new TreeMap<>(distribution.policies());
    all.putIfAbsent(
        VolumeProperties.DEFAULTS.serviceClass(),
        distribution.policy(VolumeProperties.DEFAULTS.serviceClass()));
    List<PolicyView> policies = new ArrayList<>();
    all.forEach(
        (service, policy) ->
            policies.add(view(service, policy, intakes, distribution.policyNotes(service))));
    PolicyList.Master master =
        distribution
            .master()
            .map(its -> new PolicyList.Master(its.getKey().value(), its.getValue()))
            .orElse(null);
    Map<String, Integer> volumeCounts = new TreeMap<>();
    targets.list().forEach(target -> volumeCounts.merge(target.service(), 1, Integer::sum));
    exchange.answer(
        new PolicyList(
            policies,
            master,
            volumeCounts,
            PolicyCatalog.kinds().stream().map(PoliciesResource::view).toList()));
  }

  private void show(Exchange exchange) {
    String service = service(exchange);
    exchange.answer(
        view(
            service,
            distribution.policy(service),
            DistributionCalls.answerTo(distribution.intakes()),
            distribution.policyNotes(service)));
  }

  private void set(Exchange exchange) {
    String service = service(exchange);
    PolicyRequest body = exchange.body(PolicyRequest.class);
    ServicePolicy before = distribution.policy(service);
    try {
      Map<String, String> values = Objects.requireNonNullElse(body.parameters(), Map.of());
      ServicePolicy policy =
          new ServicePolicy(
              new PolicySpec(body.policy(), values),
              ClientLink.of(body.link().orElse(before.link().word())));
      distribution.setPolicy(service, policy);
      exchange.changed(audited(before), audited(policy));
      exchange.answer(view(service, policy, List.of(), List.of()));
    } catch (IllegalArgumentException e) {
      throw new Problem(422, String.valueOf(e.getMessage()));
    } catch (DistributionException e) {
      throw new Problem(503, String.valueOf(e.getMessage()));
    }
  }

  private static ObjectNode audited(ServicePolicy policy) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("policy", policy.spec().policy())
            .put("link", policy.link().word());
    policy.spec().values().forEach(view::put);
    return view;
  }

  private static String service(Exchange exchange) {
    String service = exchange.path("service");
    if (!SERVICE.matcher(service).matches()) {
      throw new Problem(
          422,
          "service class '" + service + "' is not 1 to 63 lower-case letters, digits, hyphens");
    }
    return service;
  }

  /**
   * @param notes stored values that are invalid; the policy has the values used instead
   */
  private PolicyView view(
      String service, ServicePolicy policy, List<IntakeInfo> intakes, List<String> notes) {
    PolicyView.Intake intake =
        intakes.stream()
            .filter(each -> each.service().equals(service))
            .map(
                each ->
                    new PolicyView.Intake(
                        each.intake(),
                        each.epoch(),
                        Instant.ofEpochMilli(each.sinceMillis()),
                        each.isConfirmed()))
            .reduce((earlier, later) -> later)
            .orElse(null);
    return new PolicyView(
        service,
        policy.spec().policy(),
        policy.link().word(),
        targets.list().stream().filter(each -> each.service().equals(service)).count(),
        policy.spec().effective(),
        notes,
        intake);
  }

  private static PolicyList.Kind view(PolicyKind kind) {
    return new PolicyList.Kind(
        kind.name(),
        kind.sentence(),
        kind.parameters().stream()
            .map(
                each ->
                    new PolicyList.Parameter(
                        each.name(), each.defaultText(), each.range(), each.sentence()))
            .toList());
  }
}
