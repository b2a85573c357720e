package io.sandrift.server.monitoring.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RedactionTest {
  private final Redaction redaction = new Redaction(List.of("a known secret\n", "db"));

  @ParameterizedTest
  @ValueSource(
      strings = {
        "read a known secret",
        "user sdt_known0123456789012345678901234567890",
        "join sandrift1-known012345678901234567890123",
        "Authorization: Bearer known01234567890123456789",
        "iscsi://ann%known@pass@10.0.0.1/iqn/0",
        "https://s3/bucket?X-Amz-Signature=known&b=1",
        "-Dtrust.storePassword=known",
        "-----BEGIN EC PRIVATE KEY-----\nknown\n-----END EC PRIVATE KEY-----"
      })
  void aSecretInTextIsHidden(String text) {
    assertThat(redaction.text(text)).contains("(hidden)").doesNotContain("known");
  }

  @Test
  void ordinaryTextStays() throws Exception {
    String text = "volume db at http://10.0.0.1:8480/v1: ann@example.com needs a token";

    assertThat(redaction.text(text)).isEqualTo(text);
  }

  @Test
  void fieldsAreHiddenByTheirNamesAtAnyDepth() throws Exception {
    String json =
        "{'a':[{'secretKey':'x','note':'a known secret'}],'require-token':'true','secret-file':'/f'}";

    assertThat(
            redaction
                .json(Json.MAPPER.readTree(json.replace('\'', '"')))
                .toString()
                .replace('"', '\''))
        .isEqualTo(json.replace("'x'", "'(hidden)'").replace("a known secret", "(hidden)"));
  }
}
