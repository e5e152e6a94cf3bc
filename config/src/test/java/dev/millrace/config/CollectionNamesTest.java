package dev.millrace.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CollectionNamesTest {
  @Test
  void namesInADeploymentIncludeTheDatabase() {
    assertThat(CollectionNames.isValid("users", false)).isTrue();
    assertThat(CollectionNames.isValid("users", true)).isFalse();
    assertThat(CollectionNames.isValid("shop.users", true)).isTrue();
    assertThat(CollectionNames.isValid("a$b", false)).isFalse();
    assertThat(CollectionNames.isValid(" ", false)).isFalse();
  }
}
