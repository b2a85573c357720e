package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.sso.LoginResultView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Asks for the token of a sign-in in progress, until the person has confirmed it. It continues
 * through an outage of the provider or of the server.
 */
final class TokenPolling {
  private static final Duration SLOW_DOWN = Duration.ofSeconds(5);

  private final AdminClient server;
  private final long deadline;
  private final Consumer<String> notes;

  /**
   * @param timeout counted from now
   */
  TokenPolling(AdminClient server, Duration timeout, Consumer<String> notes) {
    this.server = server;
    this.deadline = System.nanoTime() + timeout.toNanos();
    this.notes = notes;
  }

  LoginResultView await(String path, ApiRequest request, Duration interval) {
    Duration pause = interval;
    CommandFailure outage = null;
    while (true) {
      try {
        LoginResultView result = server.post(path, request, LoginResultView.class).value();
        if (result.token() != null) {
          return result;
        }
        pause = result.slowDown() ? pause.plus(SLOW_DOWN) : pause;
        outage = null;
      } catch (CommandFailure e) {
        if (!mayPass(e)) {
          throw e;
        }
        if (outage == null) {
          notes.accept("Still trying: " + e.getMessage());
        }
        outage = e;
      }
      if (System.nanoTime() + pause.toNanos() - deadline > 0) {
        throw outage == null ? timedOut() : outage;
      }
      sleep(pause);
    }
  }

  private static boolean mayPass(CommandFailure failure) {
    return failure.getCause() instanceof AdminClient.Refused refused
        ? refused.status() == 429
            || refused.status() == 503
            || refused.type().equals("provider-unavailable")
        : failure.exitCode() == ExitCode.UNREACHABLE;
  }

  static CommandFailure timedOut() {
    return new CommandFailure(
        ExitCode.DENIED, "the sign-in wasn't confirmed in time; repeat 'sandrift login'");
  }

  static void sleep(Duration time) {
    try {
      Thread.sleep(time.toMillis());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  static CommandFailure interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new CommandFailure(ExitCode.FAILURE, "the sign-in was interrupted", cause);
  }
}
