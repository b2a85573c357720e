package io.sandrift.server.iscsi.login;

import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.SessionParameters;
import io.sandrift.iscsi.text.SessionType;
import org.jspecify.annotations.Nullable;

/**
 * The result of a successful login: the identities, negotiated parameters and sequence numbers from
 * which the session is created.
 *
 * @param targetName null in a discovery session
 * @param requestedTsih 0 for a new session, else the session that the initiator wants to add this
 *     connection to; whether that exists is the session layer's to say
 * @param expCmdSn the CmdSN of the first command to come
 * @param nextStatSn the StatSN of the next response that isn't the login's
 * @param chapUser the CHAP name that the initiator has proven; null when it had to prove nothing
 */
public record LoginOutcome(
    SessionType sessionType,
    IscsiName initiatorName,
    @Nullable IscsiName targetName,
    Isid isid,
    int requestedTsih,
    int connectionId,
    SessionParameters parameters,
    int expCmdSn,
    int nextStatSn,
    @Nullable String chapUser) {}
