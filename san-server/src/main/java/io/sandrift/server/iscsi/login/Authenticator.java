package io.sandrift.server.iscsi.login;

import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.text.ChapAlgorithm;
import io.sandrift.iscsi.text.ChapChallenge;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.MalformedTextException;
import io.sandrift.iscsi.text.TextKey;
import io.sandrift.iscsi.text.TextPairs;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The security negotiation of one login (RFC 7143 chapter 12).
 *
 * <pre>
 *             AuthMethod=None
 *   OPEN ──────────────────────────────────────────────▶ DONE
 *    │ AuthMethod=CHAP           CHAP_A            CHAP_N, CHAP_R ▲
 *    └────────────────▶ CHOSEN ─────────▶ CHALLENGED ────────────┘
 * </pre>
 *
 * <p>Anything else is a refusal. Owned by its login phase.
 */
final class Authenticator {

  private enum Progress {
    OPEN,
    CHOSEN,
    CHALLENGED,
    DONE
  }

  private static final String NONE = "None";
  private static final String CHAP = "CHAP";

  private final Authentication required;
  private final String initiator;
  private final RandomGenerator random;
  private Progress progress = Progress.OPEN;

  /** The challenge that was sent; set from CHALLENGED on. */
  private @Nullable ChapChallenge challenge;

  /** The CHAP hash algorithm; set from CHALLENGED on. */
  private @Nullable ChapAlgorithm algorithm;

  /** The CHAP name that was proven. */
  private @Nullable String user;

  /**
   * @param initiator the iSCSI name of the initiator that logs in
   */
  Authenticator(Authentication required, String initiator, RandomGenerator random) {
    this.required = required;
    this.initiator = initiator;
    this.random = random;
  }

  /** Whether the initiator has completed the required authentication. */
  boolean isSatisfied() {
    return progress == Progress.DONE
        || (progress == Progress.OPEN && !(required instanceof Authentication.Chap));
  }

  /** The CHAP name that the initiator has proven; null when it has proven nothing. */
  @Nullable String user() {
    return user;
  }

  /** Whether the initiator has chosen a method, and an exchange is in progress. */
  boolean isInProgress() {
    return progress == Progress.CHOSEN || progress == Progress.CHALLENGED;
  }

  /**
   * Takes the security keys of a text.
   *
   * @param reply where the answers are added
   * @return why the login fails, or null if it continues
   * @throws MalformedTextException when a value is not what its key takes
   */
  @Nullable LoginRefusal receive(TextPairs text, TextPairs.Builder reply)
      throws MalformedTextException {
    String methods = text.get(TextKey.AUTH_METHOD);
    if (methods != null) {
      LoginRefusal refusal = chooseMethod(Arrays.asList(methods.split(",", -1)), reply);
      if (refusal != null) {
        return refusal;
      }
    }
    String algorithms = text.get(TextKey.CHAP_A);
    if (algorithms != null) {
      LoginRefusal refusal = challenge(algorithms, reply);
      if (refusal != null) {
        return refusal;
      }
    }
    String name = text.get(TextKey.CHAP_N);
    String response = text.get(TextKey.CHAP_R);
    String identifier = text.get(TextKey.CHAP_I);
    String counterChallenge = text.get(TextKey.CHAP_C);
    if (name == null && response == null && identifier == null && counterChallenge == null) {
      return null;
    }
    if (name == null || response == null || (identifier == null) != (counterChallenge == null)) {
      return new LoginRefusal(
          LoginStatus.MISSING_PARAMETER,
          "an answer to a CHAP challenge has CHAP_N and CHAP_R, and CHAP_I and CHAP_C or neither");
    }
    return verify(name, response, identifier, counterChallenge, reply);
  }

  private @Nullable LoginRefusal chooseMethod(List<String> offered, TextPairs.Builder reply) {
    if (progress != Progress.OPEN) {
      return outOfTurn("AuthMethod");
    }
    boolean insists = required instanceof Authentication.Voluntary && !offered.contains(NONE);
    String wanted = required instanceof Authentication.Chap || insists ? CHAP : NONE;
    if (!offered.contains(wanted)) {
      return failure(
          "the initiator offers the authentication methods %s, this target takes %s only; change either"
              .formatted(offered, wanted));
    }
    reply.add(TextKey.AUTH_METHOD, wanted);
    progress = wanted.equals(CHAP) ? Progress.CHOSEN : Progress.DONE;
    return null;
  }

  private @Nullable LoginRefusal challenge(String algorithms, TextPairs.Builder reply) {
    if (progress != Progress.CHOSEN) {
      return outOfTurn("CHAP_A");
    }
    ChapAlgorithm known = ChapAlgorithm.firstKnown(algorithms);
    if (known == null) {
      return failure(
          "the initiator offers the CHAP algorithms %s, this target knows %s"
              .formatted(algorithms, ChapAlgorithm.offer()));
    }
    algorithm = known;
    challenge = ChapChallenge.random(known, random);
    reply.add(TextKey.CHAP_A, known.wireValue());
    challenge.addTo(reply);
    progress = Progress.CHALLENGED;
    return null;
  }

  private @Nullable LoginRefusal verify(
      String name,
      String response,
      @Nullable String identifier,
      @Nullable String counterChallenge,
      TextPairs.Builder reply)
      throws MalformedTextException {
    if (progress != Progress.CHALLENGED) {
      return outOfTurn("CHAP_R");
    }
    ChapChallenge asked = Objects.requireNonNull(challenge);
    Authentication.Chap chap = null;
    for (Authentication.Chap each : settingsOf(name)) {
      for (ChapCredentials credentials : each.named(name)) {
        // Volumes may share a user, and each may restrict it to different initiators.
        if ((chap == null || !chap.isFor(name, initiator))
            && asked.isAnswered(credentials, name, response)) {
          chap = each;
        }
      }
    }
    if (chap == null) {
      return failure("the CHAP name or secret is wrong");
    }
    if (!chap.isFor(name, initiator)) {
      return failure(
          "CHAP user \"%s\" is tied to other initiators than %s; 'sandrift access list' shows them"
              .formatted(name, initiator));
    }
    if (identifier != null && counterChallenge != null) {
      ChapChallenge theirs =
          ChapChallenge.parse(Objects.requireNonNull(algorithm), identifier, counterChallenge);
      ChapCredentials ours = chap.target();
      if (ours == null) {
        return failure("the initiator wants this target to prove itself, but it has no secret");
      }
      if (asked.isReflectedBy(theirs)) {
        return failure("the initiator sent this target's own CHAP challenge back");
      }
      theirs.answer(ours, reply);
    }
    progress = Progress.DONE;
    user = name;
    return null;
  }

  private List<Authentication.Chap> settingsOf(String name) {
    if (required instanceof Authentication.Chap chap) {
      return List.of(chap);
    }
    return required instanceof Authentication.Voluntary voluntary
        ? voluntary.users().named(name)
        : List.of();
  }

  private LoginRefusal outOfTurn(String key) {
    return new LoginRefusal(
        LoginStatus.INITIATOR_ERROR, key + " comes out of turn: authentication is " + progress);
  }

  private static LoginRefusal failure(String reason) {
    return new LoginRefusal(LoginStatus.AUTHENTICATION_FAILURE, reason);
  }
}
