package io.sandrift.client;

import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.ParameterProposal;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The settings of an {@link Initiator}: its name, CHAP credentials, session parameters and
 * timeouts.
 *
 * @param initiatorName the initiator's iSCSI name
 * @param chap the initiator's credentials, used if a target requires authentication, or null
 * @param targetChap the credentials that the target must prove (mutual CHAP), or null
 * @param parameters the session parameters to propose
 * @param queueDepth the most commands in flight at once, 1 to 4096
 * @param maxRedirects how many redirections in a row the initiator follows
 * @param connectTimeout for one TCP connection
 * @param loginTimeout for one login
 * @param commandTimeout for one request from call to end, all retries and replays included
 * @param reconnectTimeout how long the initiator tries to restore a lost session before all pending
 *     requests fail
 * @param nopInterval idle time after which the target is pinged
 * @param nopTimeout ping timeout, after which the connection is dropped
 */
public record InitiatorOptions(
    IscsiName initiatorName,
    @Nullable ChapCredentials chap,
    @Nullable ChapCredentials targetChap,
    ParameterProposal parameters,
    int queueDepth,
    int maxRedirects,
    Duration connectTimeout,
    Duration loginTimeout,
    Duration commandTimeout,
    Duration reconnectTimeout,
    Duration nopInterval,
    Duration nopTimeout) {

  public static final InitiatorOptions DEFAULT =
      new InitiatorOptions(
          new IscsiName("iqn.2026-11.io.sandrift:client"),
          null,
          null,
          ParameterProposal.DEFAULT,
          32,
          4,
          Duration.ofSeconds(5),
          Duration.ofSeconds(15),
          Duration.ofSeconds(60),
          Duration.ofSeconds(45),
          Duration.ofSeconds(10),
          Duration.ofSeconds(10));

  public InitiatorOptions {
    // RFC 7143 clause 9.2.1: with the same secret in both directions, an attacker could
    // get either side's responses from the other side.
    if (chap != null && targetChap != null && chap.secret().equals(targetChap.secret())) {
      throw new IllegalArgumentException(
          "the CHAP secrets of the initiator and the target are the same; choose two");
    }
    if (queueDepth < 1 || queueDepth > 4096 || maxRedirects < 0) {
      throw new IllegalArgumentException(
          "a queue depth of "
              + queueDepth
              + " is not 1 to 4096, or "
              + maxRedirects
              + " redirections are not 0 or more");
    }
  }

  public InitiatorOptions withInitiatorName(IscsiName name) {
    return new InitiatorOptions(
        name,
        chap,
        targetChap,
        parameters,
        queueDepth,
        maxRedirects,
        connectTimeout,
        loginTimeout,
        commandTimeout,
        reconnectTimeout,
        nopInterval,
        nopTimeout);
  }

  public InitiatorOptions withChap(
      @Nullable ChapCredentials own, @Nullable ChapCredentials demanded) {
    return new InitiatorOptions(
        initiatorName,
        own,
        demanded,
        parameters,
        queueDepth,
        maxRedirects,
        connectTimeout,
        loginTimeout,
        commandTimeout,
        reconnectTimeout,
        nopInterval,
        nopTimeout);
  }

  public InitiatorOptions withParameters(ParameterProposal proposal) {
    return new InitiatorOptions(
        initiatorName,
        chap,
        targetChap,
        proposal,
        queueDepth,
        maxRedirects,
        connectTimeout,
        loginTimeout,
        commandTimeout,
        reconnectTimeout,
        nopInterval,
        nopTimeout);
  }

  public InitiatorOptions withQueueDepth(int depth) {
    return new InitiatorOptions(
        initiatorName,
        chap,
        targetChap,
        parameters,
        depth,
        maxRedirects,
        connectTimeout,
        loginTimeout,
        commandTimeout,
        reconnectTimeout,
        nopInterval,
        nopTimeout);
  }

  /**
   * @param most the limit; 0 means that no redirection is followed
   */
  public InitiatorOptions withMaxRedirects(int most) {
    return new InitiatorOptions(
        initiatorName,
        chap,
        targetChap,
        parameters,
        queueDepth,
        most,
        connectTimeout,
        loginTimeout,
        commandTimeout,
        reconnectTimeout,
        nopInterval,
        nopTimeout);
  }

  public InitiatorOptions withTimeouts(
      Duration connect, Duration login, Duration command, Duration reconnect) {
    return new InitiatorOptions(
        initiatorName,
        chap,
        targetChap,
        parameters,
        queueDepth,
        maxRedirects,
        connect,
        login,
        command,
        reconnect,
        nopInterval,
        nopTimeout);
  }

  public InitiatorOptions withKeepAlive(Duration interval, Duration timeout) {
    return new InitiatorOptions(
        initiatorName,
        chap,
        targetChap,
        parameters,
        queueDepth,
        maxRedirects,
        connectTimeout,
        loginTimeout,
        commandTimeout,
        reconnectTimeout,
        interval,
        timeout);
  }
}
