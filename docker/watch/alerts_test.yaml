# Tests when each alert fires and when it does not: promtool test rules alerts_test.yaml

rule_files: [alerts.yaml]
evaluation_interval: 5s

tests:
  - name: a healthy cluster raises nothing
    interval: 5s
    input_series:
      - {series: 'up{job="lockstep-nodes", instance="node-1"}', values: 1x120}
      - {series: 'up{job="lockstep-nodes", instance="node-2"}', values: 1x120}
      - {series: 'up{job="lockstep-gateways", instance="gateway-1"}', values: 1x120}
      - {series: 'lockstep_ready{instance="gateway-1"}', values: 1x120}
      - {series: 'lockstep_ready{instance="gateway-2"}', values: 0x120}
      - {series: 'lockstep_serving{instance="node-1"}', values: 0x120}
      - {series: 'lockstep_serving{instance="node-2"}', values: 1x120}
      - {series: 'lockstep_view_replicas{instance="node-1"}', values: 1x120}
      - {series: 'lockstep_view_replicas{instance="node-2"}', values: 2x120}
      - {series: 'lockstep_view_witnesses{instance="node-1"}', values: 0x120}
      - {series: 'lockstep_view_witnesses{instance="node-2"}', values: 1x120}
      - {series: 'lockstep_view_changes_total{instance="node-2", cause="set_offline"}', values: 0x60 1x60}
      - {series: 'lockstep_view_changes_total{instance="node-2", cause="node_joined"}', values: 0+1x120}
      - {series: 'lockstep_flush_seconds_bucket{instance="node-1", requests="1", le="0.1"}', values: 0+10x120}
      - {series: 'lockstep_flush_seconds_bucket{instance="node-1", requests="1", le="1"}', values: 0+10x120}
      - {series: 'lockstep_flush_seconds_bucket{instance="node-1", requests="1", le="+Inf"}', values: 0+10x120}
      - {series: 'lockstep_answers_total{instance="gateway-1", kind="write", answer="overloaded"}', values: 3x120}
      - {series: 'lockstep_answers_total{instance="gateway-1", kind="write", answer="too_few_replicas"}', values: 3x120}
      - {series: 'lockstep_answers_total{instance="gateway-1", kind="write", answer="outcome_unknown"}', values: 3x120}
      - {series: 'lockstep_disk_free_bytes{instance="node-1"}', values: 20x120}
      - {series: 'lockstep_disk_size_bytes{instance="node-1"}', values: 100x120}
      - {series: 'lockstep_certificate_end_seconds{instance="gateway-1", port="clients"}', values: 2592600x120}
    alert_rule_test:
      - {eval_time: 9m, alertname: NotServing, exp_alerts: []}
      - {eval_time: 9m, alertname: TwoPrimaries, exp_alerts: []}
      - {eval_time: 9m, alertname: FewerReplicas, exp_alerts: []}
      - {eval_time: 9m, alertname: NoWitness, exp_alerts: []}
      - {eval_time: 9m, alertname: ProcessDown, exp_alerts: []}
      - {eval_time: 9m, alertname: ViewsFlap, exp_alerts: []}
      - {eval_time: 9m, alertname: SlowFlush, exp_alerts: []}
      - {eval_time: 9m, alertname: Overloaded, exp_alerts: []}
      - {eval_time: 9m, alertname: TooFewReplicas, exp_alerts: []}
      - {eval_time: 9m, alertname: OutcomesUnknown, exp_alerts: []}
      - {eval_time: 9m, alertname: DiskNearlyFull, exp_alerts: []}
      - {eval_time: 9m, alertname: CertificateEnds, exp_alerts: []}

  - name: a certificate for six days is renewed in time, and then its renewal fails
    interval: 1m
    input_series:
      - {series: 'lockstep_certificate_end_seconds{instance="gateway-1", port="clients"}', values: 518400x20}
      - {series: 'lockstep_problems{instance="gateway-1", kind="certificate"}', values: 0x10 1x10}
    alert_rule_test:
      - {eval_time: 9m, alertname: CertificateEnds, exp_alerts: []}
      - eval_time: 15m
        alertname: CertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, instance: gateway-1, port: clients}
            exp_annotations: {summary: "gateway-1: the certificate that it shows clients ends at 1970-01-07 00:00:00 +0000 UTC."}

  - name: nobody leads
    interval: 5s
    input_series:
      - {series: 'lockstep_ready{instance="gateway-1"}', values: 1x5 0x60}
      - {series: 'lockstep_ready{instance="gateway-2"}', values: 1x5 0x60}
    alert_rule_test:
      - {eval_time: 25s, alertname: NotServing, exp_alerts: []}
      - eval_time: 1m
        alertname: NotServing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No gateway knows a primary, or no gateway answers; clients are not served."}

  - name: no gateway answers
    interval: 5s
    input_series:
      - {series: 'lockstep_ready{instance="gateway-1"}', values: 1x5 stale}
      - {series: 'up{job="lockstep-gateways", instance="gateway-1"}', values: 1x5 0x60}
    alert_rule_test:
      - eval_time: 2m
        alertname: NotServing
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "No gateway knows a primary, or no gateway answers; clients are not served."}
      - eval_time: 2m
        alertname: ProcessDown
        exp_alerts:
          - exp_labels: {severity: warning, job: lockstep-gateways, instance: gateway-1}
            exp_annotations: {summary: gateway-1 does not answer.}

  - name: two of three data nodes are left, and no witness
    interval: 5s
    input_series:
      - {series: 'up{job="lockstep-nodes", instance="node-1"}', values: 1x60}
      - {series: 'up{job="lockstep-nodes", instance="node-2"}', values: 1x60}
      - {series: 'up{job="lockstep-nodes", instance="node-3"}', values: 0x60}
      - {series: 'lockstep_serving{instance="node-1"}', values: 0x60}
      - {series: 'lockstep_serving{instance="node-2"}', values: 1x60}
      - {series: 'lockstep_view_replicas{instance="node-1"}', values: 3x60}
      - {series: 'lockstep_view_replicas{instance="node-2"}', values: 2x60}
      - {series: 'lockstep_view_witnesses{instance="node-2"}', values: 0x60}
    alert_rule_test:
      - eval_time: 2m
        alertname: FewerReplicas
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: Only 2 data nodes are replicas; each loss from here on counts more.}
      - eval_time: 2m
        alertname: NoWitness
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "No witness votes; when one of two data nodes dies, the other may have to wait."}

  - name: a cluster of one needs no witness
    interval: 5s
    input_series:
      - {series: 'lockstep_serving{instance="node-1"}', values: 1x60}
      - {series: 'lockstep_view_replicas{instance="node-1"}', values: 1x60}
      - {series: 'lockstep_view_witnesses{instance="node-1"}', values: 0x60}
    alert_rule_test:
      - {eval_time: 3m, alertname: NoWitness, exp_alerts: []}

  - name: what goes wrong slowly
    interval: 5s
    input_series:
      - {series: 'lockstep_serving{instance="node-1"}', values: 1x240}
      - {series: 'lockstep_serving{instance="node-2"}', values: 1x240}
      - {series: 'lockstep_view_changes_total{instance="node-2", cause="set_offline"}', values: 0+0.05x240}
      - {series: 'lockstep_flush_seconds_bucket{instance="node-1", requests="1", le="0.1"}', values: 0+9x240}
      - {series: 'lockstep_flush_seconds_bucket{instance="node-1", requests="1", le="1"}', values: 0+10x240}
      - {series: 'lockstep_flush_seconds_bucket{instance="node-1", requests="1", le="+Inf"}', values: 0+10x240}
      - {series: 'lockstep_answers_total{instance="gateway-1", kind="write", answer="overloaded"}', values: 0+10x240}
      - {series: 'lockstep_answers_total{instance="gateway-1", kind="write", answer="too_few_replicas"}', values: 0+1x240}
      - {series: 'lockstep_answers_total{instance="gateway-1", kind="write", answer="outcome_unknown"}', values: 0+1x240}
      - {series: 'lockstep_disk_free_bytes{instance="node-1"}', values: 5x240}
      - {series: 'lockstep_disk_size_bytes{instance="node-1"}', values: 100x240}
      - {series: 'lockstep_certificate_end_seconds{instance="gateway-1", port="clients"}', values: 2592900x240}
      - {series: 'lockstep_certificate_end_seconds{instance="gateway-1", port="peers"}', values: 67090000000x240}
    alert_rule_test:
      - eval_time: 16m
        alertname: TwoPrimaries
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 2 data nodes take themselves for the primary; at most one can commit. Look for a cut network.}
      - eval_time: 16m
        alertname: ViewsFlap
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 9 views in 15 minutes because of faults; `lockstep why` names who.}
      - eval_time: 16m
        alertname: SlowFlush
        exp_alerts:
          - exp_labels: {severity: warning, instance: node-1}
            exp_annotations: {summary: "node-1: one flush in a hundred takes 910ms or more; every write waits for it."}
      - eval_time: 16m
        alertname: Overloaded
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: 2 requests a second are refused because too many wait.}
      - eval_time: 16m
        alertname: TooFewReplicas
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations: {summary: "Writes are refused, since fewer data nodes are there than replication.min_replicas says."}
      - eval_time: 16m
        alertname: OutcomesUnknown
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: Writes were answered with 504; their clients must ask again with the same key.}
      - eval_time: 16m
        alertname: DiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, instance: node-1}
            exp_annotations: {summary: "node-1: 5% of the disk is free; a node whose disk is full leaves the view."}
      - eval_time: 16m
        alertname: CertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, instance: gateway-1, port: clients}
            exp_annotations: {summary: "gateway-1: the certificate that it shows clients ends at 1970-01-31 00:15:00 +0000 UTC."}

  - name: the backups stop after the first day, and one node never heard of them
    interval: 1m
    input_series:
      - {series: 'lockstep_last_backup_seconds{instance="node-1"}', values: 0x1440 86400x3100}
      - {series: 'lockstep_last_backup_seconds{instance="node-2"}', values: 0x4540}
    alert_rule_test:
      - {eval_time: 71h, alertname: NoRecentBackup, exp_alerts: []}
      - eval_time: 74h
        alertname: NoRecentBackup
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: No backup was made in the last two days.}
