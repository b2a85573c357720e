package io.sandrift.server.monitoring.alert;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** With {@code -Dsandrift.write-pages=true}, this writes the columns that it checks. */
class AlertTypeTest {
  private static final Path PAGE = Path.of("../docs/troubleshooting/operating.md");
  private static final Pattern ROW =
      Pattern.compile("(?m)^(\\| \\[`(\\w+)`]\\S+) \\|[^|]*\\|[^|]*\\|");
  private static final Map<String, AlertType> TYPES =
      Stream.of(AlertType.values()).collect(Collectors.toMap(AlertType::toString, type -> type));

  @Test
  void theManualHasEachAlertWithItsSeverityAndDelay() throws IOException {
    String page = Files.readString(PAGE);
    assertThat(ROW.matcher(page).results().map(row -> row.group(2)))
        .containsExactlyInAnyOrderElementsOf(TYPES.keySet());

    String generated = ROW.matcher(page).replaceAll(row -> "$1" + columns(TYPES.get(row.group(2))));
    if (Boolean.getBoolean("sandrift.write-pages")) {
      Files.writeString(PAGE, generated);
    }
    assertThat(PAGE).hasContent(generated);
  }

  private static String columns(AlertType type) {
    long seconds = type.delay.toSeconds();
    return " | %s | %s |"
        .formatted(type.severity, seconds < 60 ? seconds + " s" : seconds / 60 + " min");
  }
}
