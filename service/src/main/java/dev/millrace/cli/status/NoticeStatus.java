package dev.millrace.cli.status;

import dev.millrace.api.NoticeInfo;
import dev.millrace.api.PipelineInfo;
import dev.millrace.client.RunningInstance;
import dev.millrace.health.RemarkGroup;
import dev.millrace.internal.log.Remark;
import dev.millrace.settings.Secret;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Prints a pipeline's notices, as its instance has grouped them. */
record NoticeStatus(String pipeline, List<NoticeInfo> notices, Listing listing) {

  static void print(
      PipelineInfo pipeline, RunningInstance instance, Optional<Secret> token, Listing listing) {
    if (pipeline.missingValues().isEmpty()
        && pipeline.postponedChanges().isEmpty()
        && pipeline.columnTypes().isEmpty()) {
      return;
    }
    NoticeStatus status =
        new NoticeStatus(pipeline.name(), instance.notices(pipeline.name(), token), listing);
    status.printList(
        NoticeInfo.MISSING_VALUES,
        "queries miss values",
        pipeline.missingValues().stream().map(it -> it.message()));
    status.printList(
        NoticeInfo.POSTPONED_CHANGES,
        "changes of tables are postponed",
        pipeline.postponedChanges().stream().map(it -> it.message()));
    status.printList(
        NoticeInfo.COLUMN_TYPES,
        "fields have new types",
        pipeline.columnTypes().stream().map(it -> it.message()));
  }

  /**
   * @param messages printed one by one if the request for the groups has failed, because a user
   *     must not conclude that no value is missing
   */
  void printList(String list, String heading, Stream<String> messages) {
    List<RemarkGroup> groups =
        notices.stream()
            .filter(it -> it.list().equals(list))
            .map(it -> new RemarkGroup(it.text(), it.shortText(), it.headings(), it.rows()))
            .toList();
    if (groups.isEmpty()) {
      groups = RemarkGroup.of(messages.map(Remark::plain).toList());
    }
    if (!groups.isEmpty()) {
      listing.out().printf("%n%s in the target of pipeline %s:%n", heading, pipeline);
      listing.printNotices(groups);
    }
  }
}
