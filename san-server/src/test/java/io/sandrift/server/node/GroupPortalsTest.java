package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.SettingsReader;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings with which a server couldn't take over are refused at its start. */
@Tag("S7")
class GroupPortalsTest {

  @ParameterizedTest
  @CsvSource({
    "127.0.0.1:3260, MODE, auto, this server's own portal",
    "127.0.0.1:3270, MODE, interface, needs that address itself",
    "198.51.100.77:3260, MODE, none, say in portals.group-listen",
    "198.51.100.77:3260, INTERFACE, absent0, no interface 'absent0'",
    "198.51.100.77:3260, HOOK, absent, a file that this user may execute",
    "'', LISTEN, 127.0.0.1:3262, give one for each"
  })
  void theRefusalSaysWhy(String group, String setting, String value, String why) throws Exception {
    NodeSettings settings =
        new SettingsReader()
            .environment(
                Map.of("SANDRIFT_PORTALS_GROUP", group, "SANDRIFT_PORTALS_GROUP_" + setting, value))
            .conclude();
    assertThatThrownBy(() -> new GroupPortals(settings, false))
        .isInstanceOf(SetupException.class)
        .hasMessageContaining(why);
  }

  @Test
  void anAdminAddressInAnotherNetworkFailsTheCheckButNotTheStart() throws Exception {
    NodeSettings settings =
        new SettingsReader()
            .environment(Map.of("SANDRIFT_ADMIN_GROUP", "198.51.100.77:8480"))
            .conclude();
    assertThatThrownBy(() -> Node.checkSharedAddresses(settings, true))
        .hasMessageContaining("admin.group");
    assertThatCode(() -> new GroupPortals(settings, false)).doesNotThrowAnyException();
  }
}
