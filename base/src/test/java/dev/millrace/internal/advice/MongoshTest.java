package dev.millrace.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import dev.millrace.model.Namespace;
import org.junit.jupiter.api.Test;

class MongoshTest {
  @Test
  void aNameCannotEndItsString() {
    assertThat(Mongosh.enablingImages(new Namespace("shop", "a\"}); b\\")))
        .startsWith("db.getSiblingDB(\"shop\").runCommand({collMod: \"a\\\"}); b\\\\\", ");
  }
}
