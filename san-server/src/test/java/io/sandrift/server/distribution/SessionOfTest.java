package io.sandrift.server.distribution;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.iscsi.text.SessionParameters;
import io.sandrift.iscsi.text.SessionType;
import io.sandrift.iscsi.text.TextLimits;
import io.sandrift.server.iscsi.login.LoginOutcome;
import io.sandrift.server.iscsi.login.TextPhase;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.server.iscsi.session.SessionLimits;
import io.sandrift.server.iscsi.session.SessionOwner;
import io.sandrift.server.net.DataInFlight;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A session of an arbitrary initiator, whose connection ends in the test. */
final class SessionOfTest implements AutoCloseable {

  static final String TARGET = "iqn.2026-11.io.sandrift:v";

  final EmbeddedChannel channel = new EmbeddedChannel();
  final Session session;
  Optional<String> loginRefusal = Optional.empty();

  SessionOfTest(int number) {
    String initiator = "iqn.2026-11.com.example:host-" + number;
    SessionParameters parameters =
        new SessionParameters(
            false, false, 262144, 8192, 262144, 65536, true, true, 1, 0, 0, true, true, 0, 1, 1,
            "RFC3720", 1);
    LoginOutcome outcome =
        new LoginOutcome(
            SessionType.NORMAL,
            new IscsiName(initiator),
            new IscsiName(TARGET),
            new Isid(number),
            0,
            0,
            parameters,
            1,
            1,
            null);
    session =
        new Session(
            new Session.Login(
                new SessionIdentity(
                    initiator,
                    new Isid(number),
                    TARGET,
                    1,
                    number,
                    0,
                    SessionIdentity.idOf(initiator, new Isid(number), TARGET),
                    null),
                parameters,
                () -> loginRefusal),
            new SessionLimits(8, 2, Duration.ofSeconds(60), Duration.ofSeconds(30)),
            new DataInFlight(1 << 20),
            channel,
            new TextPhase(outcome, name -> List.of(), TextLimits.DEFAULT),
            new Session.FirstNumbers(1, 1),
            new SessionOwner() {
              @Override
              public void ended(Session ended) {}

              @Override
              public void targetReset(Session cause, boolean isCold) {}
            });
  }

  String id() {
    return session.identity().id();
  }

  /** Whether the initiator was told anything since the last time. */
  boolean wasTold() {
    channel.runPendingTasks();
    boolean wasTold = false;
    for (ByteBuf out = channel.readOutbound(); out != null; out = channel.readOutbound()) {
      wasTold = true;
      out.release();
    }
    return wasTold;
  }

  @Override
  public void close() {
    session.drop("the test is over");
    wasTold();
    channel.finishAndReleaseAll();
  }
}
