package io.sandrift.volume.catalog;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** What people and programs are told of a property of volumes; see {@link VolumeProperties}. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@interface Described {

  String ANY = "(?s).*";

  /** What tables call it; {@code Stripe unit} is the option {@code --stripe-unit}, too. */
  String title();

  /** What it is, and what it may be: a sentence without its full stop. */
  String words();

  /** The default value in human-readable form; empty if the property is required. */
  String byDefault() default "";

  /** The servers' setting that decides for new volumes in place of {@link #byDefault}, if any. */
  String setting() default "";

  long min() default Long.MIN_VALUE;

  long max() default Long.MAX_VALUE;

  /** The only numbers that it may be; empty if there are more. */
  int[] choice() default {};

  /** The regular expression that its text matches as a whole. */
  String form() default ANY;
}
