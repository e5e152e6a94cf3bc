# promtool test rules package/monitoring-test.yml
# Each alert needs a check with `exp_alerts`, in which it fires, and one without, in which it is silent.
rule_files: [monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - name: a pipeline stops, and that of another deployment runs
    interval: 1m
    input_series:
      - {series: 'millrace_state{job="a", pipeline="shop", state="running"}', values: 1x10 0x10}
      - {series: 'millrace_state{job="a", pipeline="shop", state="stopped"}', values: 0x10 1x10}
      - {series: 'millrace_state{job="b", pipeline="shop", state="running"}', values: 1x21}
    alert_rule_test:
      - {eval_time: 9m, alertname: MillraceStopped}
      - {eval_time: 9m, alertname: MillraceNotRunning}
      - {eval_time: 13m, alertname: MillraceAway}
      - eval_time: 12m
        alertname: MillraceStopped
        exp_alerts:
          - exp_labels: {severity: critical, job: a, pipeline: shop, state: stopped}
            exp_annotations:
              summary: "Pipeline shop has failed and needs a person"
              action: "Run `millrace status FILE`: it shows the error and what to do. Then run `millrace restart shop -f FILE`."
      - eval_time: 13m
        alertname: MillraceNotRunning
        exp_alerts:
          - exp_labels: {severity: critical, job: a, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop is not running"
              action: "Run `millrace status FILE`. If MongoDB or the target is away, Millrace continues when it is back."

  - name: a pipeline is stopped on request, until its oplog gets short
    interval: 1m
    input_series:
      - {series: 'millrace_state{pipeline="shop", state="running"}', values: 0x30}
      - {series: 'millrace_state{pipeline="shop", state="ended"}', values: 1x30}
      - {series: 'millrace_stream_lag_seconds{pipeline="shop"}', values: NaN+0x30}
      - {series: 'millrace_commit_delay_seconds{pipeline="shop"}', values: 0x30}
      - {series: 'millrace_history_left_seconds{pipeline="shop"}', values: 20000x20 3600x10}
    alert_rule_test:
      - {eval_time: 15m, alertname: MillraceNotRunning}
      - {eval_time: 15m, alertname: MillraceAway}
      - {eval_time: 15m, alertname: MillraceLag}
      - {eval_time: 15m, alertname: MillraceHistoryShort}
      - eval_time: 25m
        alertname: MillraceHistoryShort
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop loses its place in 1h 0m 0s"
              action: "MongoDB's oplog will soon not contain the changes that wait. If the pipeline is stopped on request, run `millrace start shop -f FILE`. Otherwise make the target available, or enlarge the oplog: db.adminCommand({replSetResizeOplog: 1, size: MEGABYTES}). On Atlas, raise the Minimum Oplog Window."

  - name: one of two pipelines with the same name and job retries
    interval: 1m
    input_series:
      - {series: 'millrace_state{instance="a", pipeline="shop", state="running"}', values: 1x5}
      - {series: 'millrace_state{instance="b", pipeline="shop", state="retrying"}', values: 1 0 1 0 1}
      - {series: 'millrace_state{instance="b", pipeline="shop", state="starting"}', values: 0 1 0 1 0}
    alert_rule_test:
      - eval_time: 3m
        alertname: MillraceNotRunning
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop is not running"
              action: "Run `millrace status FILE`. If MongoDB or the target is away, Millrace continues when it is back."

  - name: a snapshot without a stream is complete
    interval: 1m
    input_series:
      - {series: 'millrace_state{pipeline="shop", state="running"}', values: 1 0x5}
      - {series: 'millrace_state{pipeline="shop", state="ended"}', values: 0 1x5}
    alert_rule_test:
      - {eval_time: 5m, alertname: MillraceNotRunning}

  - name: the leader dies, and a follower takes over
    interval: 1m
    input_series:
      - {series: 'millrace_state{instance="a", pipeline="shop", state="running"}', values: 1x5 stale}
      - {series: 'millrace_state{instance="b", pipeline="shop", state="running"}', values: 0x6 1x10}
      - {series: 'up{instance="a"}', values: 1x5 0x10}
      - {series: 'up{instance="b"}', values: 1x16}
      - {series: 'up{instance="other-program"}', values: 0x16}
    alert_rule_test:
      - {eval_time: 6m, alertname: MillraceNotRunning}
      - {eval_time: 12m, alertname: MillraceNotRunning}
      - {eval_time: 12m, alertname: MillraceAway}
      - {eval_time: 8m, alertname: MillraceInstanceDown}
      - eval_time: 12m
        alertname: MillraceInstanceDown
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: "Instance a of Millrace does not answer"
              action: "Read its log, and start it. A cluster stops if most of its instances are down."

  - name: one of two deployments dies
    interval: 1m
    input_series:
      - {series: 'millrace_state{job="a", pipeline="shop", state="running"}', values: 1x5 stale}
      - {series: 'millrace_state{job="b", pipeline="shop", state="running"}', values: 1x120}
    alert_rule_test:
      - {eval_time: 5m, alertname: MillraceAway}
      - eval_time: 8m
        alertname: MillraceAway
        exp_alerts:
          - exp_labels: {severity: critical, job: a, pipeline: shop}
            exp_annotations:
              summary: "No instance of Millrace answers for pipeline shop"
              action: "Start Millrace: see `systemctl status millrace` or `kubectl get pods`. If you have removed it, silence this alert for a day."
      - eval_time: 120m
        alertname: MillraceAway
        exp_alerts:
          - exp_labels: {severity: critical, job: a, pipeline: shop}
            exp_annotations:
              summary: "No instance of Millrace answers for pipeline shop"
              action: "Start Millrace: see `systemctl status millrace` or `kubectl get pods`. If you have removed it, silence this alert for a day."

  - name: one of two deployments of one job dies
    interval: 1m
    input_series:
      - {series: 'millrace_state{instance="a", pipeline="shop", state="running"}', values: 1x5 stale}
      - {series: 'millrace_state{instance="b", pipeline="crm", state="running"}', values: 1x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: MillraceAway
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "No instance of Millrace answers for pipeline shop"
              action: "Start Millrace: see `systemctl status millrace` or `kubectl get pods`. If you have removed it, silence this alert for a day."

  - name: the deployment of one namespace dies
    interval: 1m
    input_series:
      - {series: 'millrace_state{namespace="a", pod="m-0", pipeline="shop", state="running"}', values: 1x5 stale}
      - {series: 'millrace_state{namespace="b", pod="m-0", pipeline="shop", state="running"}', values: 1x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: MillraceAway
        exp_alerts:
          - exp_labels: {severity: critical, namespace: a, pipeline: shop}
            exp_annotations:
              summary: "No instance of Millrace answers for pipeline shop"
              action: "Start Millrace: see `systemctl status millrace` or `kubectl get pods`. If you have removed it, silence this alert for a day."

  - name: the only deployment dies
    interval: 1m
    input_series:
      - {series: 'millrace_state{pipeline="shop", state="running"}', values: 1x5 stale}
    alert_rule_test:
      - eval_time: 8m
        alertname: MillraceAway
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "No instance of Millrace answers for pipeline shop"
              action: "Start Millrace: see `systemctl status millrace` or `kubectl get pods`. If you have removed it, silence this alert for a day."

  - name: Millrace has never started
    interval: 1m
    input_series:
      - {series: 'up{job="millrace", instance="a"}', values: 0x10}
    alert_rule_test:
      - eval_time: 8m
        alertname: MillraceAway
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No instance of Millrace answers"
              action: "Start Millrace: see `systemctl status millrace` or `kubectl get pods`. If you have removed it, silence this alert for a day."
      - eval_time: 8m
        alertname: MillraceInstanceDown
        exp_alerts:
          - exp_labels: {severity: warning, job: millrace, instance: a}
            exp_annotations:
              summary: "Instance a of Millrace does not answer"
              action: "Read its log, and start it. A cluster stops if most of its instances are down."

  - name: a reload removes a pipeline, and an update renames the other
    interval: 1m
    input_series:
      - {series: 'millrace_state{instance="a", pod="m-0", pipeline="shop", state="running"}', values: 1x2 stale}
      - {series: 'millrace_state{instance="a", pod="m-0", pipeline="crm", state="running"}', values: 1x7 stale}
      - {series: 'millrace_state{instance="b", pod="m-0", pipeline="sales", state="running"}', values: _x8 1x9}
    alert_rule_test:
      - {eval_time: 6m, alertname: MillraceAway}
      - {eval_time: 15m, alertname: MillraceAway}

  - name: the target is away
    interval: 1m
    input_series:
      - {series: 'millrace_stream_lag_seconds{pipeline="shop"}', values: 0x10 0+60x90}
      - {series: 'millrace_commit_delay_seconds{pipeline="shop"}', values: 0x101}
      - {series: 'millrace_history_left_seconds{pipeline="shop"}', values: 15000x10 15000-60x90}
    alert_rule_test:
      - {eval_time: 13m, alertname: MillraceLag}
      - eval_time: 20m
        alertname: MillraceLag
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop is 9m 0s late"
              action: "Run `millrace status -p shop FILE`: it names the error, or the slow side."
      - {eval_time: 20m, alertname: MillraceHistoryShort}
      - eval_time: 31m
        alertname: MillraceHistoryShort
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop loses its place in 3h 50m 0s"
              action: "MongoDB's oplog will soon not contain the changes that wait. If the pipeline is stopped on request, run `millrace start shop -f FILE`. Otherwise make the target available, or enlarge the oplog: db.adminCommand({replSetResizeOplog: 1, size: MEGABYTES}). On Atlas, raise the Minimum Oplog Window."
      - {eval_time: 100m, alertname: MillraceOplogSmall}

  - name: the target commits every 15 minutes, and then fails to
    interval: 1m
    input_series:
      - {series: 'millrace_stream_lag_seconds{pipeline="shop"}', values: 0+60x15 0+60x30}
      - {series: 'millrace_commit_delay_seconds{pipeline="shop"}', values: 900x46}
    alert_rule_test:
      - {eval_time: 15m, alertname: MillraceLag}
      - eval_time: 46m
        alertname: MillraceLag
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop is 30m 0s late"
              action: "Run `millrace status -p shop FILE`: it names the error, or the slow side."

  - name: an idle pipeline saves its position rarely, and the oplog is small
    interval: 1m
    input_series:
      - {series: 'millrace_stream_lag_seconds{pipeline="shop"}', values: 0x70}
      - {series: 'millrace_saved_age_seconds{pipeline="shop"}', values: 0+60x70}
      - {series: 'millrace_commit_delay_seconds{pipeline="shop"}', values: 30x70}
      - {series: 'millrace_history_left_seconds{pipeline="shop"}', values: 7200x70}
    alert_rule_test:
      - {eval_time: 65m, alertname: MillraceLag}
      - {eval_time: 65m, alertname: MillraceHistoryShort}
      - {eval_time: 30m, alertname: MillraceOplogSmall}
      - eval_time: 65m
        alertname: MillraceOplogSmall
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "An outage of 2h 0m 0s would lose changes of pipeline shop"
              action: "Enlarge the oplog: db.adminCommand({replSetResizeOplog: 1, size: MEGABYTES}). On Atlas, raise the Minimum Oplog Window."

  - name: one table stands still, one waits for its daily scan, and one for a late stream
    interval: 1m
    input_series:
      - {series: 'millrace_table_age_seconds{pipeline="shop",collection="shop.users"}', values: 0x90}
      - {series: 'millrace_table_age_seconds{pipeline="shop",collection="shop.orders"}', values: 0+60x90}
      - {series: 'millrace_scan_pause_seconds{pipeline="shop"}', values: 0x90}
      - {series: 'millrace_commit_delay_seconds{pipeline="shop"}', values: 0x90}
      - {series: 'millrace_stream_lag_seconds{pipeline="shop"}', values: 0x90}
      - {series: 'millrace_table_age_seconds{pipeline="daily",collection="shop.orders"}', values: 0+60x90}
      - {series: 'millrace_scan_pause_seconds{pipeline="daily"}', values: 86400x90}
      - {series: 'millrace_commit_delay_seconds{pipeline="daily"}', values: 0x90}
      - {series: 'millrace_stream_lag_seconds{pipeline="daily"}', values: 0x90}
      - {series: 'millrace_table_age_seconds{pipeline="late",collection="shop.orders"}', values: 0+60x90}
      - {series: 'millrace_scan_pause_seconds{pipeline="late"}', values: 0x90}
      - {series: 'millrace_commit_delay_seconds{pipeline="late"}', values: 0x90}
      - {series: 'millrace_stream_lag_seconds{pipeline="late"}', values: 0+60x90}
    alert_rule_test:
      - {eval_time: 60m, alertname: MillraceTableOld}
      - eval_time: 70m
        alertname: MillraceTableOld
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "1 tables of shop are more than an hour late"
              action: "Run `millrace status FILE`: it shows the age of each table, and what it waits for. If a snapshot or scan needs more than an hour, raise the limit of this rule."

  - name: a follower knows no figures
    interval: 1m
    input_series:
      - {series: 'millrace_stream_lag_seconds{pipeline="shop"}', values: NaN+0x20}
      - {series: 'millrace_history_left_seconds{pipeline="shop"}', values: NaN+0x20}
      - {series: 'millrace_dead_letters{pipeline="shop"}', values: NaN+0x20}
      - {series: 'millrace_suspended_collections{pipeline="shop"}', values: NaN+0x20}
      - {series: 'millrace_audit_differences{pipeline="shop"}', values: NaN+0x20}
    alert_rule_test:
      - {eval_time: 20m, alertname: MillraceLag}
      - {eval_time: 20m, alertname: MillraceHistoryShort}
      - {eval_time: 20m, alertname: MillraceDeadLetters}
      - {eval_time: 20m, alertname: MillraceTableSuspended}
      - {eval_time: 20m, alertname: MillraceAuditDifference}

  - name: the target rejects documents and values
    interval: 1m
    input_series:
      - {series: 'millrace_dead_letters{pipeline="shop"}', values: 0x5 2x5}
      - {series: 'millrace_missing_values{pipeline="shop", collection="shop.orders", field="zip"}', values: _x6 3x5}
    alert_rule_test:
      - {eval_time: 5m, alertname: MillraceDeadLetters}
      - {eval_time: 5m, alertname: MillraceMissingValues}
      - eval_time: 8m
        alertname: MillraceDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "The target of shop rejected 2 documents"
              action: "Run `millrace deadletters list -p shop -f FILE`: it shows the reasons."
      - eval_time: 8m
        alertname: MillraceMissingValues
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop, collection: shop.orders, field: zip}
            exp_annotations:
              summary: "Queries miss 3 values of field zip of shop.orders"
              action: "Run `millrace status FILE`: it shows the command that changes the type of the column."

  - name: tables reject writes
    interval: 1m
    input_series:
      - {series: 'millrace_suspended_collections{pipeline="shop"}', values: 2x60}
      - {series: 'millrace_copy_pending{pipeline="shop"}', values: 2x60}
      - {series: 'millrace_copy_rows{pipeline="shop", collection="shop.orders"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 5m, alertname: MillraceTableSuspended}
      - eval_time: 12m
        alertname: MillraceTableSuspended
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "2 tables of shop reject writes"
              action: "Run `millrace status FILE`: it shows the reason of each. Millrace tries again by itself."
      - {eval_time: 60m, alertname: MillraceSnapshotStuck}

  - name: a snapshot stands still while changes arrive
    interval: 1m
    input_series:
      - {series: 'millrace_suspended_collections{pipeline="shop"}', values: 0x70}
      - {series: 'millrace_copy_pending{pipeline="shop"}', values: 1x70}
      - {series: 'millrace_events_total{pipeline="shop"}', values: 0+100x70}
      - {series: 'millrace_copy_rows{pipeline="shop", collection="shop.orders"}', values: 0+100x10 1000x60}
    alert_rule_test:
      - {eval_time: 25m, alertname: MillraceSnapshotStuck}
      - eval_time: 60m
        alertname: MillraceSnapshotStuck
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "The snapshot of shop makes no progress"
              action: "Run `millrace status FILE`. A paused collection continues after `millrace resume -p shop -f FILE`."

  - name: the audit repairs rows
    interval: 1m
    input_series:
      - {series: 'millrace_audit_differences{pipeline="shop"}', values: 0x4 3 0x70}
      - {series: 'millrace_audit_repaired_total{pipeline="shop"}', values: 0x5 3x70}
      - {series: 'process_uptime_seconds', values: 9000+60x76}
    alert_rule_test:
      - {eval_time: 5m, alertname: MillraceAuditDifference}
      - {eval_time: 5m, alertname: MillraceAuditRepaired}
      - eval_time: 8m
        alertname: MillraceAuditRepaired
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "The audit has repaired rows of shop"
              action: "The web page lists them. Find out what wrote to the target."
      - {eval_time: 75m, alertname: MillraceAuditRepaired}

  - name: the audit repairs rows before the first scrape
    interval: 1m
    input_series:
      - {series: 'millrace_audit_repaired_total{pipeline="shop"}', values: 3x70}
      - {series: 'process_uptime_seconds', values: 30+60x70}
    alert_rule_test:
      - eval_time: 8m
        alertname: MillraceAuditRepaired
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "The audit has repaired rows of shop"
              action: "The web page lists them. Find out what wrote to the target."
      - {eval_time: 70m, alertname: MillraceAuditRepaired}

  - name: the audit needs a person
    interval: 1m
    input_series:
      - {series: 'millrace_audit_differences{pipeline="shop"}', values: 0x5 900x20}
      - {series: 'millrace_audit_decisions{pipeline="shop"}', values: 0x5 1x20}
      - {series: 'millrace_audit_errors{pipeline="shop"}', values: 0x5 1x20}
    alert_rule_test:
      - {eval_time: 5m, alertname: MillraceAuditDecision}
      - {eval_time: 15m, alertname: MillraceAuditFails}
      - eval_time: 9m
        alertname: MillraceAuditDifference
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "900 rows of shop differ from the source"
              action: "The web page lists them. Find out what wrote to the target, then run `millrace verify shop --repair -f FILE`."
      - eval_time: 9m
        alertname: MillraceAuditDecision
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "The target of shop has very many rows that the source does not have"
              action: "Check that the source has lost no documents. `millrace status FILE` shows how to delete the rows."
      - eval_time: 25m
        alertname: MillraceAuditFails
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "The audit of shop fails"
              action: "Run `millrace status FILE`: it shows the error. Delivery continues."

  - name: an election, then restarts, then failed saves
    interval: 1m
    input_series:
      - {series: 'millrace_restarts_total{pipeline="shop"}', values: 0x4 3x14 3+2x10 23x30}
      - {series: 'millrace_retries_total{pipeline="shop"}', values: 0x45 0+60x15}
    alert_rule_test:
      - {eval_time: 10m, alertname: MillraceErrorRepeats}
      - eval_time: 30m
        alertname: MillraceErrorRepeats
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop meets the same error again and again"
              action: "Read the log: `journalctl -u millrace` or `kubectl logs POD`."
      - {eval_time: 45m, alertname: MillraceErrorRepeats}
      - eval_time: 55m
        alertname: MillraceErrorRepeats
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop meets the same error again and again"
              action: "Read the log: `journalctl -u millrace` or `kubectl logs POD`."
