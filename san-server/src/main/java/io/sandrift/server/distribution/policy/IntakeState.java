package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * Says which server is the intake of a type of service, that is, takes its new clients. Each change
 * increments the epoch, and a server that has seen a higher epoch rejects a lower one. Changes use
 * compare-and-set, so an epoch never has two intakes.
 *
 * @param service the type of service
 * @param intake the intake's id; null while the role is vacant, because no server has taken it yet
 *     or the last intake has resigned
 * @param previous the previous intake; null if there was none
 * @param epoch 0 if there has never been an intake, one more with each change
 * @param since the time of the change, by the clock of the server that made it
 */
public record IntakeState(
    String service,
    @Nullable ServerId intake,
    @Nullable ServerId previous,
    long epoch,
    Instant since) {

  public IntakeState {
    if (epoch < 0) {
      throw new IllegalArgumentException("epoch is " + epoch + ", expected 0 or more");
    }
  }

  /** Returns the state before the first intake. */
  public static IntakeState initial(String service) {
    return new IntakeState(service, null, null, 0, Instant.EPOCH);
  }

  /** The next state: {@code server} is the intake. */
  public IntakeState takenBy(ServerId server, Instant now) {
    if (server.equals(intake)) {
      throw new IllegalArgumentException(server + " is the intake of " + service + " already");
    }
    return new IntakeState(service, server, intake == null ? previous : intake, epoch + 1, now);
  }

  /** The next state: the intake has resigned, and has no successor yet. */
  public IntakeState vacated(Instant now) {
    if (intake == null) {
      throw new IllegalArgumentException("nobody is the intake of " + service);
    }
    return new IntakeState(service, null, intake, epoch + 1, now);
  }

  /** Returns a copy with another time of change. */
  public IntakeState at(Instant by) {
    return new IntakeState(service, intake, previous, epoch, by);
  }

  /** Whether this state is newer than the other. */
  public boolean isAfter(IntakeState other) {
    return epoch > other.epoch;
  }
}
