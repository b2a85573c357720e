package io.sandrift.server.admin.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.Assignment;
import io.sandrift.volume.api.sessions.AssignmentView;
import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the admin API says of a session's moves and data. */
@Tag("S2")
class SessionJsonTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");

  @Test
  void aCopyThatIsBeingFilledIsStillLacking() {
    SessionView.Data data =
        SessionData.of(
            A,
            List.of(
                PartitionState.first(List.of(A, B)),
                PartitionState.first(List.of(B, A)),
                PartitionState.first(List.of(B, C)),
                new PartitionState(2, List.of(A, B, C), List.of(B, C))));

    assertThat(data).isEqualTo(new SessionView.Data(0.25, 0.5));
  }

  @Test
  void onlyAMoveOffAFullLinkHasAnExpectation() {
    assertThat(move(Map.of("link.before", 1.8, "link.after", 1.2, "share.toCopy", 0.5)).expected())
        .isEqualTo(new AssignmentView.Expected(1.8, 1.2, 0.5));
    assertThat(move(Map.of("benefit", 0.3)).expected()).isNull();
  }

  private static AssignmentView move(Map<String, Double> numbers) {
    return SessionsResource.view(
        new Assignment(
            0,
            Assignment.Kind.MOVE,
            "s",
            "host",
            "db",
            "default",
            "a",
            "b",
            "adaptive",
            "a",
            "",
            numbers,
            null));
  }
}
