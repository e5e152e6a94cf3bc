package dev.millrace.sql;

import org.junit.jupiter.api.Nested;

/** What holds for tables of documents alone, for those with a column for each field. */
public abstract class TypedSuite {
  /** One that writes tables of documents alone unless it is told otherwise. */
  protected abstract FreshDatabase place();

  private FreshDatabase typed() {
    return new TypedDatabase(place());
  }

  @Nested
  class Sink extends SqlSinkCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class Copy extends SqlCopyCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class SoftDeletes extends SoftDeletesCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class DeadLetters extends DeadLetterCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class AttachedTable extends AttachedTableCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class SuspendedTables extends SuspendedTableCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class OlderTable extends OlderTableCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class View extends TableViewCases {
    @Override
    protected FreshDatabase place() {
      return typed();
    }
  }

  @Nested
  class ColumnRules extends ColumnRuleCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class ChildTables extends ChildTableCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class ChangingTypes extends ChangingTypeCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class TextValues extends TextValueCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class OlderTexts extends OlderTextCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class Upgrade extends TableUpgradeCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class RelatedTables extends RelatedTableCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class ColumnChoice extends ColumnChoiceCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class StaleColumns extends StaleColumnCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class DeclaredColumns extends DeclaredColumnCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class Names extends NameCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class Tenants extends TenantCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class ChangeTimes extends ChangeTimeCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class History extends HistoryCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class OrphanRow extends OrphanRowCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }

  @Nested
  class UnchangedRow extends UnchangedRowCases {
    @Override
    protected FreshDatabase place() {
      return TypedSuite.this.place();
    }
  }
}
