package io.sandrift.server.iscsi.login;

import static io.sandrift.server.iscsi.login.LoginConversation.FULL;
import static io.sandrift.server.iscsi.login.LoginConversation.NORMAL;
import static io.sandrift.server.iscsi.login.LoginConversation.OPERATIONAL;
import static io.sandrift.server.iscsi.login.LoginConversation.SECURITY;
import static io.sandrift.server.iscsi.login.LoginConversation.said;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.iscsi.text.ChapAlgorithm;
import io.sandrift.iscsi.text.ChapChallenge;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.iscsi.text.InitiatorPattern;
import io.sandrift.iscsi.text.TextPair;
import io.sandrift.iscsi.text.TextPairs;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ChapLoginTest {

  private static final ChapCredentials ALICE =
      new ChapCredentials("alice", ChapSecret.of("a secret of alice"));
  private static final ChapCredentials STORE =
      new ChapCredentials("store", ChapSecret.of("a secret of the store"));

  private final LoginConversation oneWay = target(new Authentication.Chap(ALICE, null));
  private final LoginConversation mutual = target(new Authentication.Chap(ALICE, STORE));

  private static LoginConversation target(Authentication authentication) {
    return new LoginConversation(new TargetLookup.Found(1, "", authentication));
  }

  /** Goes as far as the challenge. */
  private static ChapChallenge challengeOf(LoginConversation target, ChapAlgorithm algorithm)
      throws Exception {
    said(target.stay(SECURITY, NORMAL + "AuthMethod=CHAP,None\n"));
    TextPairs reply = said(target.stay(SECURITY, "CHAP_A=" + algorithm.wireValue() + "\n"));
    assertThat(reply.get("CHAP_A")).isEqualTo(Integer.toString(algorithm.wireValue()));
    return ChapChallenge.parse(algorithm, reply.get("CHAP_I"), reply.get("CHAP_C"));
  }

  private static String lines(TextPairs.Builder text) {
    StringBuilder lines = new StringBuilder();
    for (TextPair pair : text.build()) {
      lines.append(pair.key()).append('=').append(pair.value()).append('\n');
    }
    return lines.toString();
  }

  private static String answer(ChapChallenge challenge, ChapCredentials credentials) {
    TextPairs.Builder text = TextPairs.builder();
    challenge.answer(credentials, text);
    return lines(text);
  }

  private static LoginStatus status(LoginStep step) {
    step.response().release();
    return step.response().status();
  }

  @ParameterizedTest
  @EnumSource(ChapAlgorithm.class)
  void correctSecretIsAccepted(ChapAlgorithm algorithm) throws Exception {
    ChapChallenge challenge = challengeOf(oneWay, algorithm);
    LoginStep step = oneWay.go(SECURITY, OPERATIONAL, answer(challenge, ALICE));
    assertThat(step.response().transit()).isTrue();
    assertThat(said(step).isEmpty()).isTrue();
    LoginStep last = oneWay.go(OPERATIONAL, FULL, "");
    assertThat(last).isInstanceOf(LoginStep.Completed.class);
    last.response().release();
  }

  @Test
  void eachOfSeveralUsersGetsInWithTheirOwnSecretOnly() throws Exception {
    ChapCredentials bob = new ChapCredentials("bob", ChapSecret.of("a secret of bob"));
    ChapCredentials eve = new ChapCredentials("bob", ALICE.secret());
    Authentication both = new Authentication.Chap(List.of(ALICE, bob), null);
    for (ChapCredentials user : List.of(ALICE, bob, eve)) {
      LoginConversation target = target(both);
      ChapChallenge challenge = challengeOf(target, ChapAlgorithm.MD5);
      assertThat(status(target.go(SECURITY, OPERATIONAL, answer(challenge, user))))
          .isEqualTo(user == eve ? LoginStatus.AUTHENTICATION_FAILURE : LoginStatus.SUCCESS);
    }
  }

  @Test
  void wrongSecretIsRefused() throws Exception {
    ChapChallenge challenge = challengeOf(oneWay, ChapAlgorithm.MD5);
    ChapCredentials guess = new ChapCredentials("alice", ChapSecret.of("a wrong secret"));
    LoginStep step = oneWay.go(SECURITY, OPERATIONAL, answer(challenge, guess));
    assertThat(status(step)).isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
    assertThat(step).isInstanceOf(LoginStep.Failed.class);
  }

  @Test
  void aNameThatIsTiedToOtherInitiatorsIsNotEnough() throws Exception {
    LoginConversation target =
        target(
            new Authentication.Chap(
                List.of(ALICE),
                null,
                Map.of("alice", List.of(new InitiatorPattern("iqn.2026-11.com.example:db*")))));
    ChapChallenge challenge = challengeOf(target, ChapAlgorithm.MD5);
    assertThat(status(target.go(SECURITY, OPERATIONAL, answer(challenge, ALICE))))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }

  @Test
  void voluntaryChapOnAnOpenTargetStillNeedsTheRightSecret() throws Exception {
    Authentication.Chap other = new Authentication.Chap(STORE, null);
    Authentication voluntary =
        new Authentication.Voluntary(
            name ->
                name.equals("alice")
                    ? List.of(other, new Authentication.Chap(ALICE, null))
                    : List.of());
    LoginConversation right = target(voluntary);
    said(right.stay(SECURITY, NORMAL + "AuthMethod=CHAP\n"));
    TextPairs asked = said(right.stay(SECURITY, "CHAP_A=5\n"));
    ChapChallenge challenge =
        ChapChallenge.parse(ChapAlgorithm.MD5, asked.get("CHAP_I"), asked.get("CHAP_C"));
    LoginStep step = right.go(SECURITY, FULL, answer(challenge, ALICE));
    assertThat(((LoginStep.Completed) step).outcome().chapUser()).isEqualTo("alice");
    step.response().release();

    LoginConversation wrong = target(voluntary);
    said(wrong.stay(SECURITY, NORMAL + "AuthMethod=CHAP\n"));
    said(wrong.stay(SECURITY, "CHAP_A=5\n"));
    assertThat(status(wrong.go(SECURITY, FULL, "CHAP_N=alice\nCHAP_R=0x" + "00".repeat(16) + "\n")))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }

  @Test
  void inDiscoveryItIsEnoughThatOneVolumesUserIsTheInitiators() throws Exception {
    Authentication.Chap others =
        new Authentication.Chap(
            List.of(ALICE),
            null,
            Map.of("alice", List.of(new InitiatorPattern("iqn.2026-11.com.example:other"))));
    LoginConversation target =
        target(
            new Authentication.Voluntary(
                name -> List.of(others, new Authentication.Chap(ALICE, null), others)));
    said(target.stay(SECURITY, NORMAL + "AuthMethod=CHAP\n"));
    TextPairs asked = said(target.stay(SECURITY, "CHAP_A=5\n"));
    ChapChallenge challenge =
        ChapChallenge.parse(ChapAlgorithm.MD5, asked.get("CHAP_I"), asked.get("CHAP_C"));
    assertThat(status(target.go(SECURITY, FULL, answer(challenge, ALICE))))
        .isEqualTo(LoginStatus.SUCCESS);
  }

  @Test
  void openTargetAcceptsALoginWithoutAuthentication() throws Exception {
    LoginConversation target = target(new Authentication.Voluntary(name -> List.of()));
    LoginStep step = target.go(SECURITY, FULL, NORMAL + "AuthMethod=CHAP,None\n");
    assertThat(((LoginStep.Completed) step).outcome().chapUser()).isNull();
    step.response().release();
  }

  @Test
  void targetAuthenticatesItselfOnRequest() throws Exception {
    ChapChallenge challenge = challengeOf(mutual, ChapAlgorithm.MD5);
    ChapChallenge counter = ChapChallenge.random(ChapAlgorithm.MD5, new Random(2));
    TextPairs.Builder question = TextPairs.builder();
    counter.addTo(question);
    TextPairs reply = said(mutual.go(SECURITY, FULL, answer(challenge, ALICE) + lines(question)));
    assertThat(counter.isAnswered(STORE, reply.get("CHAP_N"), reply.get("CHAP_R"))).isTrue();
  }

  @Test
  void aTargetWithoutASecretCannotProveItself() throws Exception {
    ChapChallenge challenge = challengeOf(oneWay, ChapAlgorithm.MD5);
    assertThat(
            status(
                oneWay.go(
                    SECURITY, FULL, answer(challenge, ALICE) + "CHAP_I=1\nCHAP_C=0x010203\n")))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }

  @Test
  void theTargetsOwnChallengeIsNotAnswered() throws Exception {
    ChapChallenge challenge = challengeOf(mutual, ChapAlgorithm.MD5);
    TextPairs.Builder reflected = TextPairs.builder();
    challenge.addTo(reflected);
    assertThat(status(mutual.go(SECURITY, FULL, answer(challenge, ALICE) + lines(reflected))))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }

  @Test
  void oneSecretForBothSidesIsRefused() {
    ChapCredentials same = new ChapCredentials("store", ALICE.secret());
    assertThatThrownBy(() -> new Authentication.Chap(ALICE, same))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("choose two");
  }

  @Test
  void theSecurityStageCannotBeSkipped() {
    assertThat(status(oneWay.go(OPERATIONAL, FULL, NORMAL)))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"AuthMethod=None\n", "AuthMethod=KRB5,SRP\n", ""})
  void methodWithoutAuthenticationIsRefused(String method) {
    assertThat(status(oneWay.go(SECURITY, OPERATIONAL, NORMAL + method)))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }

  @Test
  void anUnknownAlgorithmIsNotEnough() throws Exception {
    said(oneWay.stay(SECURITY, NORMAL + "AuthMethod=CHAP\n"));
    assertThat(status(oneWay.stay(SECURITY, "CHAP_A=6\n")))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }

  @Test
  void aTransitionBeforeTheProofIsNotGranted() throws Exception {
    LoginStep step = oneWay.go(SECURITY, OPERATIONAL, NORMAL + "AuthMethod=CHAP\n");
    assertThat(step.response().transit()).isFalse();
    assertThat(said(step).get("AuthMethod")).isEqualTo("CHAP");
  }

  @Test
  void aResponseWithoutAChallengeIsOutOfTurn() {
    assertThat(status(oneWay.stay(SECURITY, NORMAL + "CHAP_N=alice\nCHAP_R=0x00\n")))
        .isEqualTo(LoginStatus.INITIATOR_ERROR);
  }

  @Test
  void aSecondTryNeedsANewConnection() throws Exception {
    ChapChallenge challenge = challengeOf(oneWay, ChapAlgorithm.MD5);
    said(oneWay.stay(SECURITY, answer(challenge, ALICE)));
    assertThat(status(oneWay.stay(SECURITY, answer(challenge, ALICE))))
        .isEqualTo(LoginStatus.INITIATOR_ERROR);
  }

  @Test
  void halfAnAnswerIsMissingAParameter() throws Exception {
    challengeOf(oneWay, ChapAlgorithm.MD5);
    assertThat(status(oneWay.stay(SECURITY, "CHAP_N=alice\n")))
        .isEqualTo(LoginStatus.MISSING_PARAMETER);
  }

  @Test
  void anOpenTargetNeedsNoProof() throws Exception {
    LoginConversation open = LoginConversation.withOpenTarget();
    assertThat(said(open.stay(SECURITY, NORMAL + "AuthMethod=CHAP,None\n")).get("AuthMethod"))
        .isEqualTo("None");
  }

  @Test
  void openTargetHasNoSecretForAnInitiatorThatInsistsOnChap() {
    LoginConversation open = LoginConversation.withOpenTarget();
    assertThat(status(open.stay(SECURITY, NORMAL + "AuthMethod=CHAP\n")))
        .isEqualTo(LoginStatus.AUTHENTICATION_FAILURE);
  }
}
