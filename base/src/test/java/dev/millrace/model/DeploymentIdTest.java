package dev.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.internal.DeploymentId;
import dev.millrace.model.internal.DeploymentId.Sameness;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code SameMongoTest} shows what each caller concludes from these answers. */
class DeploymentIdTest {
  private static final List<String> NOT_UNIQUE = List.of("", "rs0", "rs1");

  /** Each pair has the ids of two deployments, in a form that no other pair has. */
  private static final List<List<String>> PAIRS =
      List.of(
          List.of("0123456789abcdef01234567", "0123456789abcdef01234568"),
          List.of("admin:1", "admin:2"),
          List.of("user:a:1", "user:a:2"),
          List.of("user:b:1", "user:b:2"),
          List.of("/user:a:1", "/user:a:2"),
          List.of("rs0/user:a:1", "rs0/user:a:2"),
          List.of("rs0/user:b:1", "rs0/user:b:2"),
          List.of("rs1/user:a:1", "rs1/user:a:2"));

  @Test
  void onlyUniqueIdsOfOneFormProveAnything() {
    List<List<String>> forms = new ArrayList<>(PAIRS);
    forms.add(NOT_UNIQUE);
    for (List<String> form : forms) {
      for (String one : form) {
        for (String other : forms.stream().flatMap(List::stream).toList()) {
          Sameness ofOneForm = one.equals(other) ? Sameness.SAME : Sameness.OTHER;
          assertThat(DeploymentId.compare(one, other))
              .as("%s and %s", one, other)
              .isEqualTo(
                  form.contains(other) && PAIRS.contains(form) ? ofOneForm : Sameness.UNKNOWN);
        }
      }
    }
  }

  @Test
  void writesTheTextsOfReleasedVersions() {
    DeploymentId.OfUser user = new DeploymentId.OfUser("5e1f", "7c9e-66");

    assertThat(new DeploymentId.OfSystemCollection("7c9e-66").text()).isEqualTo("admin:7c9e-66");
    assertThat(user.text()).isEqualTo("user:5e1f:7c9e-66");
    assertThat(DeploymentId.withUser("rs0", "")).isEqualTo("rs0");
    assertThat(DeploymentId.withUser("rs0", user.text())).isEqualTo("rs0/user:5e1f:7c9e-66");
    assertThat(DeploymentId.parse("rs0/user:5e1f:7c9e-66"))
        .isEqualTo(new DeploymentId.OfUserInSet("rs0", user));
  }
}
