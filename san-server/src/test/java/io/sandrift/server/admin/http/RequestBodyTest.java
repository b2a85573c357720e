package io.sandrift.server.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestBodyTest {

  @Test
  void theAuditLogGetsNoLoginThatIsPartOfAUrl() {
    String json = "{\"url\":\"s3://bucket\",\"endpoint\":\"https://%s@s3.example.com\"}";
    RequestBody body =
        RequestBody.parse(json.formatted("id:se/cret").getBytes(UTF_8), Set.of("url", "endpoint"));
    assertThat(body.shown()).isEqualTo(json.formatted("(hidden)"));
  }
}
