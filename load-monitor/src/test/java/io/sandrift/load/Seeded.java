package io.sandrift.load;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsProvider;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;
import org.opentest4j.TestAbortedException;

/**
 * Runs a test once for each seed of {@link Seeds#stream}, which it gets as its first parameter.
 * Unlike with {@link Seeds#each}, each seed has a new instance of the test's class.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "seed {0}")
@ArgumentsSource(Seeded.Runs.class)
@ExtendWith(Seeded.Runs.class)
public @interface Seeded {

  /** How many seeds, besides those that have failed. */
  int value() default 1;

  /** Hands out the seeds, and adds to a failure the options that repeat it. */
  final class Runs implements ArgumentsProvider, InvocationInterceptor {
    @Override
    public Stream<Arguments> provideArguments(
        ParameterDeclarations parameters, ExtensionContext context) {
      int count = context.getRequiredTestMethod().getAnnotation(Seeded.class).value();
      return Seeds.stream(Seeds.testOf(context.getRequiredTestClass().getName()), count)
          .mapToObj(Arguments::of);
    }

    @Override
    public void interceptTestTemplateMethod(
        Invocation<Void> test, ReflectiveInvocationContext<Method> call, ExtensionContext context)
        throws Throwable {
      try {
        test.proceed();
      } catch (TestAbortedException e) {
        throw e;
      } catch (Exception | AssertionError e) {
        throw Seeds.failure((long) call.getArguments().get(0), e);
      }
    }
  }
}
