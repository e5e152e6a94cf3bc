package dev.millrace.targets.postgres;

import dev.millrace.sql.FreshDatabase;
import dev.millrace.sql.LostRecordCases;
import dev.millrace.testing.GuardsData;
import dev.millrace.testing.NeedsServers;
import dev.millrace.testing.RepeatsInherited;

@NeedsServers
@GuardsData
@RepeatsInherited(
    except = {
      "aColumnThatAnEarlierVersionAbandonedIsReportedUntilTheAdviceIsFollowed",
      "tablesAndColumnsKeepTheirNamesAndGetTheNewValues",
      "theColumnsOfAUserStayTheUsers",
      "theColumnsOfIdsAreTakenOver"
    })
class PostgresLostRecordsTest extends LostRecordCases {
  private final FreshDatabase place = new PostgresSchema();

  @Override
  protected FreshDatabase place() {
    return place;
  }
}
