package io.sandrift.server.admin.sso;

import io.sandrift.server.admin.http.Role;
import io.sandrift.volume.text.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The rules that give people their roles. Does no I/O.
 *
 * @param claim the claim that lists a person's groups
 */
record RoleMapping(String claim, List<Rule> rules) {

  /** Gives a role to a value of the claim, or to a verified e-mail address in lower case. */
  record Rule(Role role, String value, boolean isEmail) {}

  /** The rules that apply to a person. */
  List<Rule> matching(Person person) {
    return rules.stream()
        .filter(
            rule ->
                rule.isEmail()
                    ? rule.value().equals(person.verifiedEmail())
                    : person.values(claim).orElse(List.of()).contains(rule.value()))
        .toList();
  }

  /** Whether a rule needs a claim that the person doesn't have. */
  boolean lacksClaimOf(Person person) {
    return rules.stream()
        .anyMatch(rule -> rule.isEmail() ? person.lacksEmail() : person.values(claim).isEmpty());
  }

  /** The highest role that this mapping gives to somebody who has matched those rules. */
  Optional<Role> roleOf(List<Rule> matched) {
    return rules.stream()
        .filter(
            rule ->
                matched.stream()
                    .anyMatch(
                        had -> had.isEmail() == rule.isEmail() && had.value().equals(rule.value())))
        .map(Rule::role)
        .max(Comparator.naturalOrder());
  }

  /** Tells a person whom no rule matches what was seen, without revealing the rules. */
  String refusalOf(Person person) {
    List<String> seen = new ArrayList<>();
    if (rules.stream().anyMatch(rule -> !rule.isEmail())) {
      seen.add(describeClaim(person));
    }
    if (rules.stream().anyMatch(Rule::isEmail)) {
      seen.add(describeEmail(person));
    }
    if (!person.userInfoFailure().isEmpty()) {
      seen.add(person.userInfoFailure());
    }
    return "%s has no role here: %s; an admin compares that with 'sandrift sso show'"
        .formatted(person.name(), String.join(", and ", seen));
  }

  private static String describeEmail(Person person) {
    if (person.isPrivateGoogleAccount()) {
      return "the address of a private Google account counts only if it is at Gmail";
    }
    return person.verifiedEmail().isEmpty()
        ? "the provider gives no verified e-mail address"
        : "the verified e-mail address is " + person.verifiedEmail();
  }

  private String describeClaim(Person person) {
    Optional<List<String>> values = person.values(claim);
    if (values.isPresent()) {
      return "the claim '%s' is %s".formatted(claim, Words.shortened(values.get().toString(), 300));
    }
    if (person.claims().get("_claim_names") instanceof Map<?, ?> omitted
        && omitted.containsKey(claim)) {
      return "the provider has left out the claim '%s' because it is too long (use the claim 'roles' instead)"
          .formatted(claim);
    }
    return "the provider gives no claim '%s', only %s"
        .formatted(claim, Words.shortened(new TreeSet<>(person.claims().keySet()).toString(), 300));
  }
}
