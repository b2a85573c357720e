package io.sandrift.server.iscsi.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.iscsi.pdu.LoginRequest;
import io.sandrift.iscsi.pdu.LoginStage;
import io.sandrift.iscsi.pdu.TextRequest;
import io.sandrift.iscsi.text.ChapCredentials;
import io.sandrift.iscsi.text.ChapSecret;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.ParameterProposal;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.iscsi.text.TextKey;
import io.sandrift.iscsi.text.TextLimits;
import io.sandrift.load.Draws;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Whatever an initiator says, a login phase answers, and ends. */
class LoginFuzzTest {

  /** No answer is longer than what a text of the limits below can ask for. */
  private static final int MAX_RESPONSE_BYTES = 8192;

  private static final LoginSettings SETTINGS =
      new LoginSettings(ParameterProposal.DEFAULT, new TextLimits(4096, 64), 16);

  private static final TargetDirectory DIRECTORY =
      initiator ->
          List.of(
              new TargetDirectory.Entry(
                  new IscsiName(LoginConversation.TARGET),
                  List.of(new TargetAddress("127.0.0.1", 3260, 1))));

  /**
   * A generated request.
   *
   * @param astray whether its header is sent unchanged; most headers are made valid for the current
   *     stage, or no run would get past the second request
   */
  private record Said(
      boolean astray,
      boolean transit,
      boolean more,
      LoginStage current,
      LoginStage next,
      int version,
      int tsih,
      byte[] text) {

    LoginRequest request(LoginStage expected) {
      LoginStage from = astray ? current : expected;
      boolean goes = transit && (astray || !more);
      LoginStage to = goes ? astray ? next : LoginStage.FULL_FEATURE_PHASE : from;
      if (goes && !astray && from == LoginStage.SECURITY_NEGOTIATION) {
        to = LoginStage.LOGIN_OPERATIONAL_NEGOTIATION;
      }
      return new LoginRequest(
          goes,
          more,
          from,
          to,
          astray ? version : 0,
          astray ? version : 0,
          new Isid(1),
          astray ? tsih : 0,
          5,
          0,
          1,
          0,
          Unpooled.buffer().writeBytes(text));
    }
  }

  @Test
  void anySequenceOfRequestsEndsInASessionOrARedirectionOrAFailure() {
    Set<String> answers = new HashSet<>();
    Draws.each(
        1500,
        draw -> {
          List<Said> requests = requests(draw);
          TargetLookup lookup = lookup(draw);
          LoginPhase phase = new LoginPhase(query -> lookup, SETTINGS);
          int taken = 0;
          boolean proceeds = true;
          LoginStage stage = LoginStage.SECURITY_NEGOTIATION;
          for (Said said : requests) {
            if (!proceeds) {
              break;
            }
            LoginRequest request = said.request(stage);
            LoginStep step = phase.receive(request);
            taken++;
            assertThat(request.data().refCnt()).isZero();
            assertThat(step.response().data().readableBytes())
                .isLessThanOrEqualTo(MAX_RESPONSE_BYTES);
            step.response().release();
            proceeds = step instanceof LoginStep.Continue;
            stage = step.response().nextStage();
            answers.add(step.getClass().getSimpleName() + (taken > 3 ? ", later" : ""));
            assertThat(taken).isLessThanOrEqualTo(SETTINGS.maxExchanges() + 1);
            assertThat(proceeds && taken > SETTINGS.maxExchanges()).isFalse();
          }
        });
    // A fuzz that never gets anywhere proves nothing, so this is part of the claim.
    assertThat(answers)
        .contains(
            "Continue",
            "Continue, later",
            "Completed",
            "Completed, later",
            "Failed",
            "Failed, later",
            "Redirected");
  }

  @Test
  void anySequenceOfTextRequestsIsAnswered() {
    Draws.each(
        500,
        draw -> {
          List<byte[]> texts = draw.list(0, 12, () -> text(draw));
          List<Boolean> bits = draw.list(0, 255, draw::aBoolean);
          int tag = draw.anInt();
          LoginStep.Completed login =
              (LoginStep.Completed)
                  LoginConversation.withOpenTarget()
                      .go(
                          LoginConversation.OPERATIONAL,
                          LoginConversation.FULL,
                          LoginConversation.DISCOVERY);
          login.response().release();
          TextPhase phase = new TextPhase(login.outcome(), DIRECTORY, new TextLimits(4096, 64));
          int next = -1;
          for (int i = 0; i < texts.size(); i++) {
            boolean bit = i < bits.size() && bits.get(i);
            ByteBuf data = Unpooled.buffer().writeBytes(texts.get(i));
            TextStep step =
                phase.receive(
                    new TextRequest(false, !bit, bit, 0, 1, i % 3 == 2 ? tag : next, 1, 1, data));
            assertThat(data.refCnt()).isZero();
            next = -1;
            if (step instanceof TextStep.Reply reply) {
              assertThat(reply.data().readableBytes()).isLessThanOrEqualTo(MAX_RESPONSE_BYTES);
              next = reply.targetTransferTag();
              reply.data().release();
            }
          }
        });
  }

  private static List<Said> requests(Draws draw) {
    String identity = draw.oneIn(10) ? "" : LoginConversation.NORMAL.replace('\n', '\0');
    List<Said> all = new ArrayList<>();
    all.add(said(join(identity, text(draw)), draw));
    all.addAll(draw.list(0, 20, () -> said(text(draw), draw)));
    return all;
  }

  private static TargetLookup lookup(Draws draw) {
    ChapCredentials initiator = new ChapCredentials("alice", ChapSecret.of("a secret of alice"));
    ChapCredentials target = new ChapCredentials("store", ChapSecret.of("a secret of the store"));
    return draw.oneOf(
        new TargetLookup.Found(1, "alias", Authentication.NOT_REQUIRED),
        new TargetLookup.Found(1, "", Authentication.NOT_REQUIRED),
        new TargetLookup.Found(1, "", new Authentication.Chap(initiator, target)),
        new TargetLookup.Moved(new TargetAddress("10.0.0.1", 3260), false),
        TargetLookup.notFound());
  }

  private static Said said(byte[] text, Draws draw) {
    return new Said(
        draw.oneIn(25),
        draw.oneIn(4),
        draw.oneIn(6),
        draw.oneOf(LoginStage.values()),
        draw.oneOf(LoginStage.values()),
        draw.oneIn(4) ? 1 : 0,
        draw.oneIn(4) ? 1 : 0,
        text);
  }

  /** Mostly a key or two that an initiator may send, with a value of its kind; else anything. */
  private static byte[] text(Draws draw) {
    if (!draw.oneIn(15)) {
      return utf8(draw.list(0, 2, () -> sensiblePair(draw)));
    }
    return draw.aBoolean() ? utf8(draw.list(0, 8, () -> strangePair(draw))) : draw.bytes(0, 5000);
  }

  private static String strangePair(Draws draw) {
    String key =
        draw.aBoolean() ? draw.oneOf(TextKey.values()).wireName() : draw.text("ABCxyz=.0\0", 0, 70);
    return key + "=" + draw.text(300) + "\0";
  }

  private static String sensiblePair(Draws draw) {
    if (draw.aBoolean()) {
      TextKey key =
          draw.oneOf(Arrays.stream(TextKey.values()).filter(TextKey::isNumerical).toList());
      return key.wireName() + "=" + draw.anInt(key.lowest(), key.highest() + 1) + "\0";
    }
    return draw.oneOf(
        "AuthMethod=None\0",
        "AuthMethod=CHAP,None\0",
        "AuthMethod=CHAP\0CHAP_A=7,5\0",
        "CHAP_A=5\0",
        "CHAP_N=alice\0CHAP_R=0x00\0",
        "CHAP_I=1\0CHAP_C=0b\0",
        "HeaderDigest=CRC32C,None\0",
        "DataDigest=None\0",
        "InitialR2T=No\0",
        "ImmediateData=maybe\0",
        "IFMarker=Yes\0",
        "SessionType=Normal\0",
        "InitiatorAlias=\0",
        "MaxRecvDataSegmentLength=512\0",
        "X-a=b\0X-b=b\0X-c=NotUnderstood\0",
        "SendTargets=All\0");
  }

  private static byte[] utf8(List<String> parts) {
    return String.join("", parts).getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] join(String head, byte[] tail) {
    byte[] first = head.getBytes(StandardCharsets.UTF_8);
    byte[] whole = Arrays.copyOf(first, first.length + tail.length);
    System.arraycopy(tail, 0, whole, first.length, tail.length);
    return whole;
  }
}
