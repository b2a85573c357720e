package io.sandrift.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeps words that a storage engineer wouldn't search for out of the names in the Java sources. */
class RetiredWordsTest {

  /** CONTRIBUTING.md says what to write instead. */
  private static final Pattern RETIRED =
      Pattern.compile(
          "\\b(mend(s|ed|ing)?|under ?way|patience|rigs?|vouch\\w*"
              + "|(go|goes|going|went) on(?! (a|an|the|its|their|one|each)\\b))\\b");

  private static final Pattern RETIRED_PREFIX = Pattern.compile("(MOST|LEAST)_(?!LOADED).*");

  /** Names that programs or older servers rely on, with the files that may use them. */
  private static final Pattern RELEASED =
      Pattern.compile("\\w+: PEER_PATIENCE|(Observation|Diagnosis|WhyResource): underWay");

  /** Matches comments and literals as a whole, so that only names reach the group. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)\"{3}.*?\"{3}|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]|\\\\.)++'|/\\*.*?\\*/|//[^\n]*"
              + "|(\\w+)");

  private static final Pattern WORD_BOUNDARY = Pattern.compile("_|(?<=[a-z0-9])(?=[A-Z])");

  @Test
  void noNameHasARetiredWord() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : Stream.concat(Sources.main().stream(), Sources.tests().stream()).toList()) {
      String type = file.getFileName().toString().replace(".java", "");
      retiredNamesIn(Files.readString(file)).forEach(name -> found.add(type + ": " + name));
    }

    assertThat(found).filteredOn(RELEASED.asMatchPredicate().negate()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"MOST_BYTES", "isUnderWay", "LOGIN_PATIENCE", "goOn"})
  void aRetiredWordIsFoundInANameButNotInAStringOrAComment(String name) {
    assertThat(retiredNamesIn("int a = '\"' + " + name + ";")).containsExactly(name);
    assertThat(retiredNamesIn("log(\"%s\"); // %s".formatted(name, name))).isEmpty();
  }

  private static List<String> retiredNamesIn(String source) {
    return TOKEN
        .matcher(source)
        .results()
        .map(token -> token.group(1))
        .filter(Objects::nonNull)
        .distinct()
        .filter(RetiredWordsTest::isRetired)
        .toList();
  }

  private static boolean isRetired(String name) {
    String words = WORD_BOUNDARY.matcher(name).replaceAll(" ").toLowerCase(Locale.ROOT);
    return RETIRED_PREFIX.matcher(name).matches() || RETIRED.matcher(words).find();
  }
}
