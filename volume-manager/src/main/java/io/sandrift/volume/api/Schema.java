package io.sandrift.volume.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * What the OpenAPI document says of a field, beyond its type and its record's comment. It only
 * describes; the code that uses a value checks it. The keywords of strings and numbers apply to the
 * elements of a list or a map, and so does a list's {@link #ref}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Schema {

  /**
   * The name of a schema in {@code shared.yaml} that describes the value, such as {@code
   * VolumeName}.
   */
  String ref() default "";

  /** Whether a request must have the field, although its type allows it to be absent. */
  boolean required() default false;

  /** The values that a string may have. */
  String[] values() default {};

  String format() default "";

  String pattern() default "";

  String example() default "";

  long minimum() default Long.MIN_VALUE;

  long maximum() default Long.MAX_VALUE;

  int minLength() default 0;

  int maxLength() default Integer.MAX_VALUE;

  int minItems() default 0;

  int maxItems() default Integer.MAX_VALUE;

  boolean uniqueItems() default false;

  boolean writeOnly() default false;
}
