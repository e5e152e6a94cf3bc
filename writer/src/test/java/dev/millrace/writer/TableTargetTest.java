package dev.millrace.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.millrace.model.Finding;
import dev.millrace.targets.TargetTraits;
import dev.millrace.targets.TargetTraits.Flag;
import dev.millrace.targets.Trial;
import dev.millrace.testing.Forwarding;
import dev.millrace.writer.storage.TableStorage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class TableTargetTest {
  /** Declares a flag, although its tables have the usual options. */
  private record Declaring(Flag flag) implements TableTarget {
    @Override
    public String type() {
      return "declaring";
    }

    @Override
    public TableStorage openStorage(String pipeline) {
      return Forwarding.stub(TableStorage.class);
    }

    @Override
    public TargetTraits traits() {
      return TableTarget.super.traits().with(flag);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"KEEPS_DROPPED", "SOFT_DELETES"})
  void refusesToWriteIfItsTraitsPromiseRowsThatItsTablesDelete(Flag flag) {
    TableTarget target = new Declaring(flag);

    assertThatThrownBy(() -> target.open("shop")).hasMessageContaining("contradict its tables()");
    assertThat(target.check(new Trial("shop", Optional.empty(), List.of())))
        .singleElement()
        .extracting(Finding::code)
        .isEqualTo("MR-CONFIG");
  }
}
