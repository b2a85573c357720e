package io.sandrift.deploy.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.node.member.HostToken;
import java.util.List;
import org.junit.jupiter.api.Test;

class AttachmentTest {
  private static final List<String> FORMER = List.of("https://192.0.2.11:8480");
  private static final List<String> CURRENT = List.of("https://192.0.2.14:8480");

  private final Attachment byAdmin = Attachment.create("db1", "machine", false);
  private final Attachment byToken =
      Attachment.create("db1", "machine", true).in(new HostToken.Cluster(FORMER, "authority"));

  @Test
  void aHostFollowsTheServersAndKeepsItsAuthority() {
    assertThat(byToken.withAdminUrls(CURRENT).cluster())
        .isEqualTo(new HostToken.Cluster(CURRENT, "authority"));
  }

  @Test
  void anAnswerWithoutAddressesChangesNothing() {
    assertThat(byToken.withAdminUrls(List.of())).isEqualTo(byToken);
  }

  @Test
  void aHostThatAnAdminHasAttachedStoresNoAddresses() {
    assertThat(byAdmin.withAdminUrls(CURRENT).cluster()).isNull();
  }
}
