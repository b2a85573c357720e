package io.sandrift.volume.catalog;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * An annotation that declares a volume property's title, help text, default and allowed values.
 * {@link VolumeProperties} explains how the command-line options and the API documentation are
 * derived from it.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@interface Described {

  String ANY = "(?s).*";

  /**
   * The property's title in tables. It also names the option: {@code Stripe unit} gives {@code
   * --stripe-unit}.
   */
  String title();

  /** Describes the property and its allowed values: a sentence without its full stop. */
  String words();

  /** The default value in human-readable form; empty if the property is required. */
  String byDefault() default "";

  /** The server setting, if any, that overrides {@link #byDefault} for new volumes. */
  String setting() default "";

  /** How the server chooses the value for new volumes, if that depends on other properties. */
  String defaultRule() default "";

  long min() default Long.MIN_VALUE;

  long max() default Long.MAX_VALUE;

  /** The allowed numbers; empty if the property is not limited to a few. */
  int[] choice() default {};

  /** The regular expression that the property's whole text must match. */
  String form() default ANY;
}
