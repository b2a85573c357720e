package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.iscsi.pdu.Isid;
import io.sandrift.server.iscsi.session.SessionIdentity;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S8")
class MoveMethodTest {

  private static final long RANDOM = 0x801234567890L;

  @ParameterizedTest
  @CsvSource({
    "FreeBSD,             iqn.1994-09.org.freebsd:host,               801234567890, DROP",
    "Debian,              iqn.1993-08.org.debian:01:e4f9,             00023d010000, DROP",
    "Linux renamed,       iqn.2026-11.com.example:db-1,               00023d010000, DROP",
    "ESXi,                iqn.1998-01.com.vmware:esx-1-4f,            00023d000001, LOGOUT_REQUEST",
    "Windows,             iqn.1991-05.com.microsoft:host.example.com, 400001370000, LOGOUT_REQUEST",
    "QEMU,                iqn.2008-11.org.linux-kvm:guest,            801234567890, LOGOUT_REQUEST"
  })
  void eachInitiatorIsMovedByTheMethodThatItTolerates(
      String kind, String name, String isid, MoveMethod how) {
    assertThat(MoveMethod.forSession(session(name, Long.parseLong(isid, 16)), Set.of()))
        .as(kind)
        .isEqualTo(how);
  }

  @Test
  void initiatorThatWasLostAfterALogoutIsDroppedTheNextTime() {
    String name = "iqn.2026-11.com.example:unknown";
    assertThat(MoveMethod.forSession(session(name, RANDOM), Set.of(name)))
        .isEqualTo(MoveMethod.DROP);
    assertThat(MoveMethod.forSession(session(name, RANDOM), Set.of()))
        .isEqualTo(MoveMethod.LOGOUT_REQUEST);
  }

  private static SessionIdentity session(String name, long isid) {
    return new SessionIdentity(
        name,
        new Isid(isid),
        "iqn.2026-11.io.sandrift:v",
        1,
        1,
        0,
        SessionIdentity.idOf(name, new Isid(isid), "iqn.2026-11.io.sandrift:v"),
        null);
  }
}
