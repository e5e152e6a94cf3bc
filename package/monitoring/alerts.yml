# Prometheus rules for Millrace. Load them with `rule_files` in prometheus.yml.
# Instances with the same `job` and `namespace` count as one deployment. Scrape each at least once a minute.
groups:
  - name: millrace
    rules:
      - alert: MillraceStopped
        expr: millrace_state{state="stopped"} == 1
        labels: {severity: critical}
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} has failed and needs a person"
          action: "Run `millrace status FILE`: it shows the error and what to do. Then run `millrace restart {{ $labels.pipeline }} -f FILE`."
      - alert: MillraceNotRunning
        # The second line finds it even if another instance runs a pipeline of the same name.
        expr: |
          max by (job, namespace, pipeline) (millrace_state{state=~"running|ended"}) == 0
          or max by (job, namespace, pipeline) (millrace_state{state=~"starting|retrying"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} is not running"
          action: "Run `millrace status FILE`. If MongoDB or the target is away, Millrace continues when it is back."
      - alert: MillraceAway
        # A pipeline of the last day is missing. If its instance or pod still answers, a person has removed it.
        expr: |
          group by (job, namespace, pipeline) (last_over_time(millrace_state{state="running"}[1d]))
          unless on (job, namespace, pipeline) (
            last_over_time(millrace_state{state="running"}[1d]) and on (job, namespace, instance) millrace_state
            or last_over_time(millrace_state{state="running", pod!=""}[1d]) and on (job, namespace, pod) millrace_state
          )
          or on () absent(millrace_state)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "No instance of Millrace answers{{ with $labels.pipeline }} for pipeline {{ . }}{{ end }}"
          action: "Start Millrace: see `systemctl status millrace` or `kubectl get pods`. If you have removed it, silence this alert for a day."
      - alert: MillraceInstanceDown
        expr: |
          up{job=~".*millrace"} == 0
          or up == 0 and on (job, namespace, instance) last_over_time(millrace_state{state="running"}[1d])
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Instance {{ $labels.instance }} of Millrace does not answer"
          action: "Read its log, and start it. A cluster stops if most of its instances are down."
      - alert: MillraceLag
        expr: millrace_stream_lag_seconds > 60 unless millrace_stream_lag_seconds <= 60 + millrace_commit_delay_seconds
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} is {{ $value | humanizeDuration }} late"
          action: "Run `millrace status -p {{ $labels.pipeline }} FILE`: it names the error, or the slow side."
      - alert: MillraceTableOld
        # A late stream makes all tables old, and has its own alert. Counting gives one alert for thousands of tables.
        expr: |
          count without (collection) (
            millrace_table_age_seconds > ignoring (collection) group_left ()
              (3600 + millrace_scan_pause_seconds + millrace_commit_delay_seconds + millrace_stream_lag_seconds)
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} tables of {{ $labels.pipeline }} are more than an hour late"
          action: "Run `millrace status FILE`: it shows the age of each table, and what it waits for. If a snapshot or scan needs more than an hour, raise the limit of this rule."
      - alert: MillraceHistoryShort
        expr: millrace_history_left_seconds < 4 * 3600 unless millrace_stream_lag_seconds <= 60 + millrace_commit_delay_seconds
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} loses its place in {{ $value | humanizeDuration }}"
          action: "MongoDB's oplog will soon not contain the changes that wait. If the pipeline is stopped on request, run `millrace start {{ $labels.pipeline }} -f FILE`. Otherwise make the target available, or enlarge the oplog: db.adminCommand({replSetResizeOplog: 1, size: MEGABYTES}). On Atlas, raise the Minimum Oplog Window."
      - alert: MillraceOplogSmall
        expr: millrace_history_left_seconds < 4 * 3600 and millrace_stream_lag_seconds <= 60 + millrace_commit_delay_seconds
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "An outage of {{ $value | humanizeDuration }} would lose changes of pipeline {{ $labels.pipeline }}"
          action: "Enlarge the oplog: db.adminCommand({replSetResizeOplog: 1, size: MEGABYTES}). On Atlas, raise the Minimum Oplog Window."
      - alert: MillraceDeadLetters
        expr: millrace_dead_letters > 0
        labels: {severity: warning}
        annotations:
          summary: "The target of {{ $labels.pipeline }} rejected {{ $value }} documents"
          action: "Run `millrace deadletters list -p {{ $labels.pipeline }} -f FILE`: it shows the reasons."
      - alert: MillraceMissingValues
        expr: millrace_missing_values > 0
        labels: {severity: warning}
        annotations:
          summary: "Queries miss {{ $value }} values of field {{ $labels.field }} of {{ $labels.collection }}"
          action: "Run `millrace status FILE`: it shows the command that changes the type of the column."
      - alert: MillraceTableSuspended
        expr: millrace_suspended_collections > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} tables of {{ $labels.pipeline }} reject writes"
          action: "Run `millrace status FILE`: it shows the reason of each. Millrace tries again by itself."
      - alert: MillraceAuditDifference
        expr: millrace_audit_differences > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} rows of {{ $labels.pipeline }} differ from the source"
          action: "The web page lists them. Find out what wrote to the target, then run `millrace verify {{ $labels.pipeline }} --repair -f FILE`."
      - alert: MillraceAuditRepaired
        # The second line finds repairs before the first scrape.
        expr: |
          increase(millrace_audit_repaired_total[1h]) > 0
          or millrace_audit_repaired_total > 0 and ignoring (pipeline) process_uptime_seconds < 3600
        labels: {severity: warning}
        annotations:
          summary: "The audit has repaired rows of {{ $labels.pipeline }}"
          action: "The web page lists them. Find out what wrote to the target."
      - alert: MillraceAuditDecision
        expr: millrace_audit_decisions > 0
        labels: {severity: critical}
        annotations:
          summary: "The target of {{ $labels.pipeline }} has very many rows that the source does not have"
          action: "Check that the source has lost no documents. `millrace status FILE` shows how to delete the rows."
      - alert: MillraceAuditFails
        expr: millrace_audit_errors > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The audit of {{ $labels.pipeline }} fails"
          action: "Run `millrace status FILE`: it shows the error. Delivery continues."
      - alert: MillraceSnapshotStuck
        # Suspended collections are pending too, and have their own alert.
        expr: |
          millrace_copy_pending > millrace_suspended_collections
          and sum without (collection) (changes(millrace_copy_rows[30m])) == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The snapshot of {{ $labels.pipeline }} makes no progress"
          action: "Run `millrace status FILE`. A paused collection continues after `millrace resume -p {{ $labels.pipeline }} -f FILE`."
      - alert: MillraceErrorRepeats
        expr: increase(millrace_restarts_total[10m]) > 10 or increase(millrace_retries_total[10m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "Pipeline {{ $labels.pipeline }} meets the same error again and again"
          action: "Read the log: `journalctl -u millrace` or `kubectl logs POD`."
