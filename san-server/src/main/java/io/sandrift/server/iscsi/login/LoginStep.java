package io.sandrift.server.iscsi.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.pdu.LoginRequest;
import io.sandrift.iscsi.pdu.LoginResponse;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.iscsi.text.TextKey;
import io.sandrift.iscsi.text.TextPairs;
import java.util.concurrent.CompletableFuture;

/**
 * Tells the connection what to do after a login request: continue, wait for routing, redirect,
 * fail, or start the session. The caller owns the response's data.
 */
public sealed interface LoginStep {

  /**
   * What to send.
   *
   * @throws IllegalStateException in a step that has nothing to send yet
   */
  LoginResponse response();

  /** Send the response and expect the next login request. */
  record Continue(LoginResponse response) implements LoginStep {}

  /**
   * Send the response, then close the connection.
   *
   * @param reason for the log
   */
  record Failed(LoginResponse response, String reason) implements LoginStep {}

  /**
   * Send nothing yet: the login is being routed. Pass the decision to {@link LoginPhase#decided},
   * or, for a relay, forward the request to the chosen server.
   *
   * @param request with a reference to its data, owned by the caller
   * @param isWhole whether the request is all that the initiator has sent
   */
  record Waiting(LoginRequest request, boolean isWhole, CompletableFuture<TargetLookup> decision)
      implements LoginStep {
    @Override
    public LoginResponse response() {
      throw new IllegalStateException("where the login belongs is not decided yet");
    }
  }

  /** Send the response, which names the address, then close the connection. */
  record Redirected(LoginResponse response, TargetAddress address) implements LoginStep {

    /** The data of a response that names an address. */
    static ByteBuf text(TargetAddress address) {
      return Unpooled.wrappedBuffer(
          TextPairs.builder().add(TextKey.TARGET_ADDRESS, address.toString()).build().toBytes());
    }
  }

  /**
   * The login has succeeded. Set up the session, give the response its TSIH and command window, and
   * send it; or send a refusal instead.
   *
   * @param response still has the request's TSIH, and a window of one command
   */
  record Completed(LoginOutcome outcome, LoginResponse response) implements LoginStep {

    /**
     * The same for a session that now exists and takes commands up to {@code maxCmdSn}.
     *
     * @param tsih 1 to 65535
     */
    public Completed withSession(int tsih, int maxCmdSn) {
      if (tsih < 1 || tsih > 65535) {
        throw new IllegalArgumentException("a TSIH is " + tsih + ", expected 1 to 65535");
      }
      LoginResponse r = response;
      return new Completed(
          outcome,
          new LoginResponse(
              r.transit(),
              r.more(),
              r.currentStage(),
              r.nextStage(),
              r.isid(),
              tsih,
              r.initiatorTaskTag(),
              r.statSn(),
              r.expCmdSn(),
              maxCmdSn,
              r.status(),
              r.data()));
    }

    /**
     * Session setup has failed. Releases the response.
     *
     * @param status a failure, such as {@link LoginStatus#OUT_OF_RESOURCES}
     */
    public Failed refused(LoginStatus status, String reason) {
      return new Failed(unsuccessful(status, Unpooled.EMPTY_BUFFER), reason);
    }

    /** The initiator is to log in again at that address. Releases the response. */
    public Redirected redirected(TargetAddress address) {
      return new Redirected(
          unsuccessful(LoginStatus.TARGET_MOVED_TEMPORARILY, Redirected.text(address)), address);
    }

    private LoginResponse unsuccessful(LoginStatus status, ByteBuf data) {
      response.release();
      LoginResponse r = response;
      return new LoginResponse(
          false,
          false,
          r.currentStage(),
          r.currentStage(),
          r.isid(),
          r.tsih(),
          r.initiatorTaskTag(),
          0,
          r.expCmdSn(),
          r.maxCmdSn(),
          status,
          data);
    }
  }
}
