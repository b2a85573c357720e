package io.sandrift.load;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that reaches a limit of {@code docs/evaluate/limits.md}, together with the limits
 * that multiply it, and with the longest names and labels. {@code LimitsPageTest} requires one for
 * each row of the table "Numbers".
 */
@Target({ElementType.METHOD, ElementType.TYPE})
@Retention(RetentionPolicy.SOURCE)
public @interface AtLimit {

  /** The first column of each row that the test reaches, without links and backticks. */
  String[] value();
}
