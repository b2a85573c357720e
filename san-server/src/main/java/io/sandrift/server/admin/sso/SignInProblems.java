package io.sandrift.server.admin.sso;

import io.sandrift.server.admin.http.Problem;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;

/** The errors of a sign-in. Their texts may quote the provider, so they are escaped. */
final class SignInProblems {
  private static final String UNAVAILABLE = "provider-unavailable";

  private SignInProblems() {}

  /** The person or their proof isn't accepted. */
  static Problem refused(String detail) {
    return new Problem(403, "sign-in-refused", shown(detail));
  }

  /** The provider can't be reached, or is overloaded. The same request may succeed later. */
  static Problem unavailable(String detail) {
    return new Problem(502, UNAVAILABLE, shown(detail));
  }

  static boolean isUnavailable(Problem problem) {
    return problem.view().type().equals(Problem.TYPES + UNAVAILABLE);
  }

  /** New settings would keep people out, and the caller hasn't confirmed that. */
  static Problem lockOut(String detail) {
    return new Problem(409, "would-lock-out", shown(detail));
  }

  /** The provider's answer can't be used. */
  static Problem ofProvider(String detail) {
    return new Problem(502, "provider-failed", shown(detail));
  }

  private static String shown(String detail) {
    return ControlCharacters.escapeLine(Words.shortened(detail, 900));
  }
}
