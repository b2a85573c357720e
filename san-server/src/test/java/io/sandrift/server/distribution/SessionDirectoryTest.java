package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerRpc;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionDirectoryTest {

  @Test
  void aServerThatDoesNotAnswerIsListedAsSilent() {
    ServerId silent = new ServerId("server-b");
    ScriptedPeers peers = new ScriptedPeers();
    peers.answer(
        Alone.SELF,
        DistributionMessages.SESSIONS,
        which -> new DistributionMessages.Sessions(List.of()));
    SessionSurvey survey =
        new SessionDirectory(new Alone(silent), new PeerRpc(peers)).survey("").join();
    assertThat(survey).isEqualTo(new SessionSurvey(List.of(), List.of(silent)));
  }
}
