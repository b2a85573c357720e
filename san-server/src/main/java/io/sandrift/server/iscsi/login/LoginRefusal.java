package io.sandrift.server.iscsi.login;

import io.sandrift.iscsi.pdu.LoginStatus;

/**
 * Why a login fails.
 *
 * @param reason for the log: the received and expected values. The initiator controls the input, so
 *     control characters become question marks to prevent log injection.
 */
record LoginRefusal(LoginStatus status, String reason) {

  LoginRefusal {
    reason = reason.replaceAll("\\p{Cc}", "?");
  }
}
