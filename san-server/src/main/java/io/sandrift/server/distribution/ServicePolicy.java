package io.sandrift.server.distribution;

import io.sandrift.server.distribution.policy.PolicySpec;

/**
 * The load balancing configuration of one type of service (a class of volumes): the policy that
 * selects a server for each client, and whether the client is redirected or relayed there.
 *
 * @param spec the policy and its values
 * @param link how clients get to the selected server
 */
public record ServicePolicy(PolicySpec spec, ClientLink link) {

  /** The policy of an unconfigured service. */
  public static final ServicePolicy DEFAULT =
      new ServicePolicy(PolicySpec.DEFAULT, ClientLink.AUTO);
}
