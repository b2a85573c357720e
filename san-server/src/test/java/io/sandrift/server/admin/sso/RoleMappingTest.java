package io.sandrift.server.admin.sso;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.sso.RoleMapping.Rule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The roles and names that people get from their claims. */
class RoleMappingTest {
  private static final List<Rule> RULES =
      List.of(new Rule(Role.OPERATOR, "ops", false), new Rule(Role.ADMIN, "kim@example.com", true));
  private static final RoleMapping MAPPING = new RoleMapping("groups", RULES);

  private static Person person(Map<String, Object> claims) {
    return new Person("id-1", claims);
  }

  private static Optional<Role> roleOf(Map<String, Object> claims) {
    return MAPPING.roleOf(MAPPING.matching(person(claims)));
  }

  @Test
  void aClaimMayBeOneText() {
    assertThat(roleOf(Map.of("groups", "ops"))).contains(Role.OPERATOR);
  }

  @Test
  void aClaimMayBeNested() {
    Person person = person(Map.of("realm_access", Map.of("roles", List.of("ops"))));

    assertThat(new RoleMapping("realm_access.roles", RULES).matching(person)).hasSize(1);
  }

  @Test
  void aGroupOfTheSameNameInAnotherBranchGivesNoRole() {
    RoleMapping mapping = new RoleMapping("groups", List.of(new Rule(Role.ADMIN, "/ops", false)));

    assertThat(mapping.matching(person(Map.of("groups", List.of("/ops"))))).hasSize(1);
    assertThat(mapping.matching(person(Map.of("groups", List.of("/lab/ops", "/ops/guests")))))
        .isEmpty();
  }

  @Test
  void aVerifiedAddressMatchesInAnyCase() {
    assertThat(roleOf(Map.of("email", "Kim@Example.com", "email_verified", true)))
        .contains(Role.ADMIN);
  }

  @Test
  void anUnverifiedAddressGivesNoRole() {
    assertThat(roleOf(Map.of("email", "kim@example.com", "email_verified", false))).isEmpty();
    assertThat(roleOf(Map.of("email", "kim@example.com"))).isEmpty();
  }

  @Test
  void theKelvinSignIsNoLetterK() {
    assertThat(roleOf(Map.of("email", "\u212Aim@example.com", "email_verified", true))).isEmpty();
  }

  @Test
  void aGroupThatIsNamedLikeAnAddressGivesNoRole() {
    assertThat(roleOf(Map.of("groups", List.of("kim@example.com")))).isEmpty();
    assertThat(MAPPING.roleOf(List.of(new Rule(Role.ADMIN, "kim@example.com", false)))).isEmpty();
  }

  @Test
  void aMissingClaimIsNamedBesideThoseThatAreThere() {
    assertThat(MAPPING.refusalOf(person(Map.of("roles", "ops"))))
        .contains("no claim 'groups', only [roles]", "no verified e-mail address");
  }

  @Test
  void aClaimThatEntraHasLeftOutIsExplained() {
    assertThat(MAPPING.refusalOf(person(Map.of("_claim_names", Map.of("groups", "src1")))))
        .contains("use the claim 'roles'");
  }

  @Test
  void aNameHasNoMarkupAndNoLineBreak() {
    assertThat(person(Map.of("preferred_username", "<b>a</b>\r\nroot")).name())
        .isEqualTo("sso:_b_a__b___root");
  }

  @ParameterizedTest
  @ValueSource(strings = {"иван", "José", "山田", "अनिल"})
  void aNameKeepsItsLetters(String name) {
    assertThat(person(Map.of("preferred_username", name)).name()).isEqualTo("sso:" + name);
  }

  @Test
  void aNameIsNotCutWithinALetter() {
    String letter = Character.toString(0x20bb7);

    assertThat(person(Map.of("preferred_username", letter.repeat(70))).name())
        .isEqualTo("sso:" + letter.repeat(59));
  }

  @ParameterizedTest
  @CsvSource({
    "kim@example.com, '', false",
    "kim@example.com, example.com, true",
    "kim@gmail.com, '', true",
    "kim@gmail.com.example.com, '', false"
  })
  void googleConfirmsOnlyTheAddressesThatItHosts(String email, String domain, boolean counts) {
    Person person =
        person(
            Map.of(
                "iss",
                "https://accounts.google.com",
                "email",
                email,
                "email_verified",
                true,
                "hd",
                domain));

    assertThat(person.verifiedEmail()).isEqualTo(counts ? email : "");
  }

  @Test
  void userInfoDoesNotVerifyTheIdTokensAddress() {
    Person person =
        person(Map.of("email", "kim@example.com"))
            .with(Map.of("email", "eve@example.com", "email_verified", true));

    assertThat(person.verifiedEmail()).isEqualTo("eve@example.com");
  }

  @Test
  void userInfoReplacesNoClaimOfTheIdToken() {
    assertThat(MAPPING.matching(person(Map.of("groups", List.of())).with(Map.of("groups", "ops"))))
        .isEmpty();
  }

  @Test
  void aNameIsNoLongerThanAUsers() {
    assertThat(person(Map.of("preferred_username", "a".repeat(500))).name()).hasSize(63);
  }

  @Test
  void anUnverifiedAddressIsNoName() {
    assertThat(person(Map.of("email", "kim@example.com")).name()).isEqualTo("sso:id-1");
  }
}
