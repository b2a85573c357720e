package io.sandrift.deploy.answers;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.sandrift.volume.api.AnswerOf;
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.ProblemView;
import io.sandrift.volume.api.cluster.DemoView;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps the records of the admin API's answers and its OpenAPI document alike. */
@Tag("gate")
class AnswerRecordsTest {

  private static final String RECORDS = AnswerOf.class.getPackageName();

  private static JavaClasses classes;
  private static RecordComparison comparison;

  @BeforeAll
  static void compare() throws Exception {
    classes =
        new ClassFileImporter()
            .withImportOption(at -> !at.contains("/test-classes/") && !at.contains("-tests.jar"))
            .importPackages(RECORDS, "io.sandrift.server.admin");
    comparison =
        new RecordComparison(
            ApiDescription.of(classes), matching(type -> type.isAnnotatedWith(AnswerOf.class)));
  }

  @Test
  void eachRecordHasTheFieldsAndTypesThatItsRoutesDescribe() {
    assertThat(String.join("\n", comparison.differences())).isEmpty();
  }

  @Test
  void eachRecordIsPartOfAnAnswer() {
    assertThat(matching(type -> type.isRecord() && type.getPackageName().startsWith(RECORDS)))
        .filteredOn(type -> type != ProblemView.class && type.getNestHost() != DemoView.class)
        .filteredOn(type -> type != OpenEnum.class && !comparison.reached().contains(type))
        .as("records that no @AnswerOf leads to")
        .isEmpty();
  }

  private static List<Class<?>> matching(Predicate<JavaClass> condition) {
    return classes.stream()
        .filter(condition)
        .sorted(Comparator.comparing(JavaClass::getName))
        .<Class<?>>map(JavaClass::reflect)
        .toList();
  }
}
