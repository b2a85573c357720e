package io.sandrift.server.admin.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.Default;
import io.sandrift.volume.api.Expected;
import io.sandrift.volume.api.NonNegative;
import io.sandrift.volume.api.backups.BackupRestoreRequest;
import io.sandrift.volume.api.mirrors.PromotionRequest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestReaderTest {

  public record Order(
      String name,
      boolean force,
      @Default("30") @NonNegative long seconds,
      Optional<String> zone,
      @Nullable String from,
      List<String> names,
      @Nullable List<Rule> rules)
      implements ApiRequest {}

  @Expected("a rule is an object")
  public record Rule(int keep) implements ApiRequest {}

  @Test
  void absentFieldsGetTheirDefaults() throws Exception {
    assertThat(read("{'name':'a'}"))
        .isEqualTo(new Order("a", false, 30, Optional.empty(), null, List.of(), null));
  }

  @Test
  void aNullableFieldMayBeNull() throws Exception {
    assertThat(read("{'name':'a','from':null}")).isEqualTo(read("{'name':'a'}"));
  }

  @Test
  void whatACommandWritesIsWhatTheServerReads() {
    Order order = new Order("a", true, 0, Optional.of(""), "b", List.of("c"), List.of(new Rule(2)));

    assertThat(RequestReader.read(order.json(), Order.class)).isEqualTo(order);
  }

  @Test
  void defaultsAreNotWritten() throws Exception {
    assertThat(read("{'name':'a','force':false,'seconds':30}").json())
        .hasToString("{\"name\":\"a\"}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "{}|422|field 'name' is missing or no string",
        "{'name':7}|422|field 'name' is missing or no string",
        "{'name':'a','zone':null}|422|field 'zone' is missing or no string",
        "{'name':'a','force':null}|422|field 'force' is neither true nor false",
        "{'name':'a','force':'true'}|422|field 'force' is neither true nor false",
        "{'name':'a','seconds':1.5}|422|field 'seconds' is missing or no integer from 0 to 9223372036854775807",
        "{'name':'a','seconds':-1}|422|field 'seconds' is -1; expected 0 or more",
        "{'name':'a','names':'b'}|422|field 'names' is no list",
        "{'name':'a','names':[1]}|422|field 'names' has an element that is no string",
        "{'name':'a','rules':[1]}|422|a rule is an object",
        "{'name':'a','rules':[{'keep':4294967297}]}|422|field 'keep' is 4294967297, far out of range",
        "{'name':'a','rules':[{'kep':1}]}|400|unknown field 'kep'; expected only keep"
      })
  void aRefusalNamesTheField(String json, int status, String detail) {
    assertThatThrownBy(() -> read(json))
        .hasMessage(detail)
        .isInstanceOfSatisfying(
            Problem.class, problem -> assertThat(problem.status()).isEqualTo(status));
  }

  @Test
  void aNullBackupIsNotTakenForTheNewest() throws Exception {
    ObjectNode body = json("{'volume':'db','into':'db','backup':null}");

    assertThatThrownBy(() -> RequestReader.read(body, BackupRestoreRequest.class))
        .hasMessage("field 'backup' is missing or no string");
  }

  @Test
  void aNullRecoveryPointIsNotTakenForTheNewest() throws Exception {
    ObjectNode body = json("{'force':true,'point':null}");

    assertThatThrownBy(() -> RequestReader.read(body, PromotionRequest.class))
        .hasMessage("field 'point' is missing or no string");
  }

  private static Order read(String quoted) throws Exception {
    return RequestReader.read(json(quoted), Order.class);
  }

  private static ObjectNode json(String quoted) throws Exception {
    return (ObjectNode) Json.MAPPER.readTree(quoted.replace('\'', '"'));
  }
}
