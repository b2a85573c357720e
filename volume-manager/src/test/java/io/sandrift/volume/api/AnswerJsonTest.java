package io.sandrift.volume.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.load.json.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AnswerJsonTest {

  enum State {
    UP,
    DOWN
  }

  record Space(long bytes, String unit) {}

  record Disk(
      String name,
      OpenEnum<State> state,
      List<String> volumes,
      Map<String, String> labels,
      Space space) {}

  record Optionals(
      @Nullable String text,
      @Nullable Long number,
      @Nullable List<String> list,
      @Nullable Space space,
      @Nullable OpenEnum<State> state,
      @Nullable Instant time) {}

  record Failure(Instant since, List<String> causes) {}

  record Flat(
      @JsonProperty("class") String diskClass,
      @JsonUnwrapped Space space,
      @JsonUnwrapped @Nullable Failure failure,
      List<String> notes) {}

  record Flatter(String server, @JsonUnwrapped Flat disk) {}

  @Test
  void leavesOutNullComponents() {
    assertThat(AnswerJson.write(new Optionals(null, null, null, null, null, null))).isEmpty();
  }

  @Test
  void writesNullWhereAComponentAsksForIt() {
    record Explicit(@JsonInclude(JsonInclude.Include.ALWAYS) @Nullable String master) {}

    assertThat(AnswerJson.write(new Explicit(null))).hasToString(json("{'master':null}"));
  }

  @Test
  void keepsANullValueOfAMap() {
    record Owners(Map<String, @Nullable String> owners) {}

    assertThat(AnswerJson.write(new Owners(Collections.singletonMap("a", null))))
        .hasToString(json("{'owners':{'a':null}}"));
  }

  @Test
  void writesEachNumberInItsOwnType() {
    record Numbers(long whole, double share) {}

    assertThat(AnswerJson.write(new Numbers(1, 1))).hasToString(json("{'whole':1,'share':1.0}"));
  }

  @Test
  void writesTimesAndEnumsAsText() {
    Optionals view = new Optionals(null, null, null, null, OpenEnum.of(State.UP), Instant.EPOCH);

    assertThat(AnswerJson.write(view))
        .hasToString(json("{'state':'UP','time':'1970-01-01T00:00:00Z'}"));
  }

  @Test
  void ignoresUnknownFields() throws IOException {
    assertThat(read("{'bytes':1,'later':{'a':[1]},'unit':'B'}", Space.class))
        .isEqualTo(new Space(1, "B"));
  }

  @Test
  void recognizesAKnownValue() throws IOException {
    OpenEnum<State> state = read("{'state':'UP'}", Disk.class).state();

    assertThat(State.values()).filteredOn(state::is).containsExactly(State.UP);
  }

  @Test
  void keepsAnUnknownValueAndTakesItForNoKnownOne() throws IOException {
    OpenEnum<State> state = read("{'state':'later'}", Disk.class).state();

    assertThat(state).hasToString("later");
    assertThat(State.values()).noneMatch(state::is);
  }

  @Test
  void readsAbsentAndNullFieldsAsEmpty() throws IOException {
    Disk empty = new Disk("", new OpenEnum<>(""), List.of(), Map.of(), new Space(0, ""));

    assertThat(read("{}", Disk.class)).isEqualTo(empty);
    assertThat(read("{'name':null,'state':null,'volumes':null,'space':null}", Disk.class))
        .isEqualTo(empty);
  }

  @Test
  void fillsInTheRecordsOfAList() throws IOException {
    record Spaces(List<Space> spaces) {}

    assertThat(read("{'spaces':[{'bytes':1}]}", Spaces.class).spaces())
        .containsExactly(new Space(1, ""));
  }

  @Test
  void readsAbsentNullableFieldsAsNull() throws IOException {
    assertThat(read("{}", Optionals.class)).hasAllNullFieldsOrProperties();
  }

  @Test
  void refusesAnAnswerWithoutATimeThatItMustHave() {
    assertThatIOException()
        .isThrownBy(() -> read("{}", Failure.class))
        .withMessageContaining("'since' is missing");
  }

  @Test
  void refusesAFieldOfAnotherType() {
    assertThatIOException().isThrownBy(() -> read("{'volumes':{}}", Disk.class));
  }

  @Test
  void refusesAnAnswerThatIsNoObject() {
    assertThatIOException().isThrownBy(() -> read("null", Disk.class));
  }

  @Test
  void writesAndReadsUnwrappedAndRenamedComponentsInTheirOrder() throws IOException {
    Failure failure = new Failure(Instant.EPOCH, List.of("io"));
    Flatter view = new Flatter("s1", new Flat("ssd", new Space(1, "B"), failure, List.of("new")));
    String text =
        "{'server':'s1','class':'ssd','bytes':1,'unit':'B','since':'1970-01-01T00:00:00Z',"
            + "'causes':['io'],'notes':['new']}";

    assertThat(AnswerJson.write(view)).hasToString(json(text));
    assertThat(read(text, Flatter.class)).isEqualTo(view);
  }

  @Test
  void readsAnUnwrappedRecordWithoutAnyOfItsFieldsAsEmptyOrNull() throws IOException {
    assertThat(read("{'later':{'since':1}}", Flatter.class))
        .isEqualTo(new Flatter("", new Flat("", new Space(0, ""), null, List.of())));
  }

  private static <T extends Record> T read(String text, Class<T> type) throws IOException {
    return AnswerJson.read(Json.MAPPER.readTree(json(text)), type);
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }
}
