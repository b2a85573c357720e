package io.sandrift.server.iscsi.login;

import io.sandrift.iscsi.pdu.LoginStatus;

/**
 * Why a login fails.
 *
 * @param reason for the log: the received and expected values. The initiator controls the input, so
 *     control characters become question marks to prevent log injection.
 */
record Refusal(LoginStatus status, String reason) {

  Refusal {
    reason = reason.replaceAll("\\p{Cc}", "?");
  }
}
