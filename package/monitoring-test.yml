# promtool test rules package/monitoring-test.yml
rule_files: [monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: 'millrace_state{pipeline="shop", state="running"}'
        values: '1x10 0x60'
      - series: 'millrace_state{pipeline="shop", state="stopped"}'
        values: '0x10 1x60'
      - series: 'millrace_lag_seconds{pipeline="shop"}'
        values: '0x10 0+60x60'
      - series: 'millrace_history_left_seconds{pipeline="shop"}'
        values: '90000x10 20000-600x60'
      - series: 'millrace_dead_letters{pipeline="shop"}'
        values: '0x20 2x50'
      - series: 'millrace_missing_values{pipeline="shop", collection="shop.orders", field="zip"}'
        values: '_x20 3x50'
      - series: 'millrace_copy_pending{pipeline="shop"}'
        values: '1x70'
      - series: 'millrace_events_total{pipeline="shop"}'
        values: '0+100x10 1000x60'
    alert_rule_test:
      - {eval_time: 9m, alertname: MillraceStopped}
      - eval_time: 12m
        alertname: MillraceStopped
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop, state: stopped}
            exp_annotations:
              summary: "Pipeline shop stopped and needs a person"
              action: "Run `millrace status FILE`: it shows the error and what to do. Then run `millrace restart shop -f FILE`."
      - {eval_time: 9m, alertname: MillraceNotRunning}
      - eval_time: 13m
        alertname: MillraceNotRunning
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "No instance runs pipeline shop"
              action: "Run `millrace status FILE`. If MongoDB or the target is away, Millrace continues when it is back."
      - {eval_time: 30m, alertname: MillraceAway}
      - {eval_time: 13m, alertname: MillraceLag}
      - eval_time: 20m
        alertname: MillraceLag
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop is 9m 0s late"
              action: "Check the target: it is slow or away. The web page shows the rate."
      - {eval_time: 15m, alertname: MillraceHistoryShort}
      - eval_time: 31m
        alertname: MillraceHistoryShort
        exp_alerts:
          - exp_labels: {severity: critical, pipeline: shop}
            exp_annotations:
              summary: "Pipeline shop loses its place in 2h 13m 20s"
              action: "MongoDB's oplog will soon not contain the changes that wait. Make the target available, or enlarge the oplog: db.adminCommand({replSetResizeOplog: 1, size: MEGABYTES})."
      - {eval_time: 9m, alertname: MillraceMissingValues}
      - eval_time: 25m
        alertname: MillraceMissingValues
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop, collection: shop.orders, field: zip}
            exp_annotations:
              summary: "Queries miss 3 values of field zip of shop.orders"
              action: "Run `millrace status FILE`: it shows the command that changes the type of the column."
      - eval_time: 25m
        alertname: MillraceDeadLetters
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "The target of shop rejected 2 documents"
              action: "Run `millrace deadletters list -f FILE`: it shows the reasons."
      - {eval_time: 25m, alertname: MillraceSnapshotStuck}
      - eval_time: 60m
        alertname: MillraceSnapshotStuck
        exp_alerts:
          - exp_labels: {severity: warning, pipeline: shop}
            exp_annotations:
              summary: "The snapshot of shop makes no progress"
              action: "Run `millrace status FILE`. A paused collection continues after `millrace resume -f FILE`."
