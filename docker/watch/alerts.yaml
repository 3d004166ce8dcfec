# Alerts for a Prometheus that watches one cluster with the jobs of prometheus.yaml.
# docs/operate/monitoring.md says what each means and what to do. Checked by `promtool test rules alerts_test.yaml`.

groups:
  - name: lockstep
    rules:
      - alert: NotServing
        expr: (max(lockstep_ready) or vector(0)) < 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: No gateway knows a primary, or no gateway answers; clients are not served.

      - alert: TwoPrimaries
        expr: count(lockstep_serving == 1) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} data nodes take themselves for the primary; at most one can commit. Look for a cut network."

      - alert: FewerReplicas
        expr: max(lockstep_view_replicas and on (instance) lockstep_serving == 1) < count(up{job="lockstep-nodes"})
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Only {{ $value }} data nodes are replicas; each loss from here on counts more.

      - alert: NoWitness
        expr: |
          max(lockstep_view_witnesses and on (instance) lockstep_serving == 1) == 0
          and max(lockstep_view_replicas and on (instance) lockstep_serving == 1) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: No witness votes; when one of two data nodes dies, the other may have to wait.

      - alert: ProcessDown
        expr: up{job=~"lockstep-.*"} == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer."

      - alert: ViewsFlap
        expr: max(sum by (instance) (increase(lockstep_view_changes_total{cause=~"primary_lost|set_offline|election|unfinished"}[15m]))) > 4
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | printf `%.0f` }} views in 15 minutes because of faults; `lockstep why` names who."

      - alert: SlowFlush
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(lockstep_flush_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: one flush in a hundred takes {{ $value | humanizeDuration }} or more; every write waits for it."

      - alert: Overloaded
        expr: sum(rate(lockstep_answers_total{answer="overloaded"}[1m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanize }} requests a second are refused because too many wait."

      - alert: TooFewReplicas
        expr: sum(increase(lockstep_answers_total{answer="too_few_replicas"}[5m])) > 0
        labels: {severity: critical}
        annotations:
          summary: Writes are refused, since fewer data nodes are there than replication.min_replicas says.

      - alert: OutcomesUnknown
        expr: sum(increase(lockstep_answers_total{answer="outcome_unknown"}[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Writes were answered with 504; their clients must ask again with the same key.

      - alert: DiskNearlyFull
        expr: lockstep_disk_free_bytes / lockstep_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: {{ $value | humanizePercentage }} of the disk is free; a node whose disk is full leaves the view."

      - alert: CertificateEnds
        # An ordered certificate may live only for days. The gateways know whether its renewal works.
        expr: lockstep_certificate_end_seconds < time() + 30 * 86400 unless on() max(lockstep_problems{kind="certificate"}) == 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }}: the certificate that it shows {{ $labels.port }} ends at {{ $value | humanizeTimestamp }}."

      - alert: NoRecentBackup
        expr: time() - max(lockstep_last_backup_seconds) > 2 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No backup was made in the last two days.
