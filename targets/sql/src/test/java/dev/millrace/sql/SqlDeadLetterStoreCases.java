package dev.millrace.sql;

import dev.millrace.deadletters.DeadLetterStore;
import dev.millrace.model.Namespace;
import dev.millrace.sink.Sink;
import dev.millrace.sql.state.StateTable;
import dev.millrace.table.TableOptions;
import dev.millrace.testing.DeadLetterStoreCases;

/** Dead letters in a table. */
public abstract class SqlDeadLetterStoreCases extends DeadLetterStoreCases {
  protected abstract FreshDatabase place();

  @Override
  protected Sink openSink(String pipeline) {
    return place().open(TableOptions.USUAL, pipeline);
  }

  @Override
  protected DeadLetterStore openBox(String pipeline) {
    return place().letters(pipeline);
  }

  @Override
  protected void rejectBad(Namespace namespace) {
    new Reading(place())
        .execute(
            "CREATE TABLE %s (id TEXT PRIMARY KEY, document %s, version TEXT, CHECK (document ->> 'value' <> 'bad'))"
                .formatted(namespace.collection(), place().documentType()));
  }

  @Override
  protected int newestFormat() {
    return StateTable.NEWEST_FORMAT;
  }

  @Override
  protected void storeFormat(int format) {
    new Reading(place()).execute("UPDATE millrace_state SET format = " + format);
  }

  @Override
  protected String code() {
    return place().dialect().code("MISFIT");
  }

  @Override
  protected String reason() {
    return "check";
  }
}
