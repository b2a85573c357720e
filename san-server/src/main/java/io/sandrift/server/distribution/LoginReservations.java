package io.sandrift.server.distribution;

import io.sandrift.load.view.ReservedLoad;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import java.time.Clock;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts or refuses other servers' requests to send an iSCSI session to this server. An accepted
 * session gets a reservation, so that its login is served here and its load is counted in advance.
 * These are not SCSI reservations. Confined to the {@code distribution} thread.
 */
final class LoginReservations {

  private static final Logger LOG = LoggerFactory.getLogger(LoginReservations.class);

  private final DistributionEnvironment environment;
  private final PresentedTargets targets;
  private final MasterElection election;
  private final DrainFlags drains;
  private final SessionLocator locator;
  private final HostReachability paths;
  private final Clock clock;

  LoginReservations(
      DistributionEnvironment environment,
      PresentedTargets targets,
      MasterElection election,
      DrainFlags drains,
      SessionLocator locator,
      HostReachability paths,
      Clock clock) {
    this.environment = environment;
    this.targets = targets;
    this.election = election;
    this.drains = drains;
    this.locator = locator;
    this.paths = paths;
    this.clock = clock;
  }

  DistributionMessages.Done reserve(DistributionMessages.Reservation asked, ServerPhase phase) {
    if (phase == ServerPhase.STARTING) {
      return new DistributionMessages.Done(false, environment.self() + " is starting");
    }
    if (asked.masterEpoch() != 0 && !election.accept(asked.masterEpoch())) {
      return new DistributionMessages.Done(
          false, "the master of epoch " + asked.masterEpoch() + " is the master no longer");
    }
    boolean isLeaving = phase == ServerPhase.LEAVING;
    if (isLeaving || drains.isDraining(environment.self())) {
      return new DistributionMessages.Done(
          false, environment.self() + (isLeaving ? " is being stopped" : " is being drained"));
    }
    Target target = targets.find(asked.who().target());
    String refusal =
        target == null
            ? asked.who().target() + " is not presented here yet"
            : targets.refusal(target);
    if (refusal != null) {
      return new DistributionMessages.Done(false, refusal);
    }
    if (target != null && paths.isBadHere(asked.who(), target.service())) {
      return new DistributionMessages.Done(
          false, environment.self() + " has a faulty link; see 'sandrift cluster alerts'");
    }
    Instant expires = clock.instant().plusMillis(asked.validMillis());
    locator.expect(asked, expires);
    environment.expect(
        new ReservedLoad(asked.who().session(), environment.self(), asked.pressure(), expires));
    asked
        .who()
        .tracing()
        .on(LOG.atInfo())
        .log("session {} is expected here: {}", asked.who().session(), asked.decision().reason());
    return DistributionMessages.Done.OK;
  }
}
