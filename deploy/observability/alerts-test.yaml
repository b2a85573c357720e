# promtool test rules alerts-test.yaml
rule_files:
  - alerts.yaml

evaluation_interval: 1m

tests:
  - name: a server that doesn't answer for a minute
    interval: 1m
    input_series:
      - series: up{job="sandrift", instance="s1:8480"}
        values: 1 1 0x10
    alert_rule_test:
      - eval_time: 1m
        alertname: SandriftServerDown
      - eval_time: 4m
        alertname: SandriftServerDown
        exp_alerts:
          - exp_labels: {severity: critical, job: sandrift, instance: "s1:8480"}
            exp_annotations:
              summary: "s1:8480 doesn't answer"
              description: "Its metrics can't be read for a minute. If it is down, data that have no other copy are not served until it is back."
              runbook: docs/troubleshooting/operating.md#a-server-is-down

  - name: an imbalance is told once for all servers that say so
    interval: 1m
    input_series:
      - series: sandrift_system_imbalance_ratio{job="sandrift", instance="s1:8480"}
        values: 2x40
      - series: sandrift_system_imbalance_ratio{job="sandrift", instance="s2:8480"}
        values: 2x40
      - series: sandrift_alerts{job="sandrift", instance="s1:8480", alert="Imbalanced"}
        values: 0x15 1x25
    alert_rule_test:
      - eval_time: 10m
        alertname: SandriftImbalanced
      - eval_time: 30m
        alertname: SandriftImbalanced
        exp_alerts:
          - exp_labels: {severity: warning, job: sandrift}
            exp_annotations:
              summary: "the busiest server has 2 times the mean pressure"
              description: "Moving sessions hasn't evened it out for a quarter of an hour: one volume may be the cause, or the policy doesn't move."
              runbook: docs/troubleshooting/operating.md#the-load-stays-uneven

  - name: volumes are told of by what they lack, and a single copy lacks nothing
    interval: 1m
    input_series:
      - {series: 'sandrift_alerts{instance="s1:8480",alert="VolumeUnreachable"}', values: 1x50}
      - {series: 'sandrift_alerts{instance="s1:8480",alert="WritesWaiting"}', values: 1x50}
      - {series: 'sandrift_alerts{instance="s1:8480",alert="CopiesMissing"}', values: 1x50}
      - {series: 'sandrift_alerts{instance="s1:8480",alert="RebuildStalled"}', values: 1x50}
      - {series: 'sandrift_volume_online{instance="s1:8480",volume="lost"}', values: 0x40}
      - {series: 'sandrift_volume_copies{instance="s1:8480",volume="lost"}', values: 0x40}
      - {series: 'sandrift_volume_copies_wanted{instance="s1:8480",volume="lost"}', values: 2x40}
      - {series: 'sandrift_volume_min_in_sync{instance="s1:8480",volume="lost"}', values: 1x40}
      - {series: 'sandrift_volume_online{instance="s1:8480",volume="careful"}', values: 1x40}
      - {series: 'sandrift_volume_copies{instance="s1:8480",volume="careful"}', values: 1x40}
      - {series: 'sandrift_volume_copies_wanted{instance="s1:8480",volume="careful"}', values: 2x40}
      - {series: 'sandrift_volume_min_in_sync{instance="s1:8480",volume="careful"}', values: 2x40}
      - {series: 'sandrift_volume_online{instance="s1:8480",volume="single"}', values: 1x40}
      - {series: 'sandrift_volume_copies{instance="s1:8480",volume="single"}', values: 1x40}
      - {series: 'sandrift_volume_copies_wanted{instance="s1:8480",volume="single"}', values: 1x40}
      - {series: 'sandrift_volume_min_in_sync{instance="s1:8480",volume="single"}', values: 1x40}
    alert_rule_test:
      - eval_time: 35m
        alertname: SandriftVolumeUnreachable
        exp_alerts:
          - exp_labels: {severity: critical, volume: lost}
            exp_annotations:
              summary: "data of volume lost can't be reached"
              description: "No copy in sync serves some of its partitions, and I/O there waits. Start the missing servers."
              runbook: docs/troubleshooting/operating.md#a-volume-is-unreachable
      - eval_time: 35m
        alertname: SandriftWritesWaiting
        exp_alerts:
          - exp_labels: {severity: critical, volume: careful}
            exp_annotations:
              summary: "writes to volume careful wait"
              description: "Fewer copies are in sync than its min-in-sync. Start the missing servers, or lower it."
              runbook: docs/troubleshooting/operating.md#a-volume-lacks-copies
      - eval_time: 35m
        alertname: SandriftCopiesMissing
        exp_alerts:
          - exp_labels: {severity: warning, volume: careful}
            exp_annotations:
              summary: "volume careful lacks copies: 1 in sync"
              description: "With one copy left, one more loss makes data unreachable. 'sandrift volume show' tells what is being rebuilt, and until when."
              runbook: docs/troubleshooting/operating.md#a-volume-lacks-copies
      - eval_time: 35m
        alertname: SandriftRebuildStalled
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "copies are missing, and none has been made for half an hour"
              description: "There may be no server with free space for them, or too many servers are away."
              runbook: docs/troubleshooting/operating.md#a-volume-lacks-copies

  - name: a server is off for maintenance, and later another one fails
    interval: 1m
    input_series:
      - {series: 'sandrift_alerts{instance="s1:8480",alert="CopiesMissing"}', values: 1x50}
      - {series: 'up{job="sandrift",instance="s1:8480"}', values: 1x50}
      - {series: 'up{job="sandrift",instance="s2:8480"}', values: 0x50}
      - {series: 'up{job="sandrift",instance="s3:8480"}', values: 1x40 0x9}
      - {series: 'sandrift_servers_off_for_maintenance{job="sandrift",instance="s1:8480"}', values: 1x50}
      - {series: 'sandrift_volume_copies{instance="s1:8480",volume="db"}', values: 2x40 1x9}
      - {series: 'sandrift_volume_copies_wanted{instance="s1:8480",volume="db"}', values: 3x50}
      - {series: 'sandrift_volume_in_maintenance{instance="s1:8480",volume="db"}', values: 1x40 0x9}
    promql_expr_test:
      - eval_time: 40m
        expr: ALERTS{alertname=~"SandriftServerDown|SandriftCopiesMissing"}
        exp_samples: []
      - eval_time: 50m
        expr: count by (alertname) (ALERTS{alertname=~"SandriftServerDown|SandriftCopiesMissing",alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="SandriftServerDown"}', value: 2}
          - {labels: '{alertname="SandriftCopiesMissing"}', value: 1}

  - name: one failed disk of many is passed on
    interval: 1m
    input_series:
      - series: sandrift_alerts{job="sandrift",instance="s1:8480",alert="DiskFailed"}
        values: 0 1x5
    alert_rule_test:
      - eval_time: 4m
        alertname: SandriftCriticalAlert
        exp_alerts:
          - exp_labels: {severity: critical, job: sandrift, alert: DiskFailed}
            exp_annotations:
              summary: "Sandrift has raised DiskFailed"
              description: "'sandrift cluster alerts' says what is wrong, and what to do."
              runbook: docs/troubleshooting/operating.md#alerts

  - name: a failed disk stalls no store that has other disks
    interval: 1m
    input_series:
      - {series: 'sandrift_own_alerts{instance="s1:8480",alert="DiskFailed"}', values: 1x5}
      - {series: 'sandrift_own_alerts{instance="s2:8480",alert="DiskFailed"}', values: 1x5}
      - {series: 'sandrift_store_stalled_ratio{instance="s1:8480"}', values: 0x5}
      - {series: 'sandrift_store_stalled_ratio{instance="s2:8480"}', values: 1x5}
    alert_rule_test:
      - eval_time: 4m
        alertname: SandriftStoreStalled
        exp_alerts:
          - exp_labels: {severity: warning, instance: "s2:8480"}
            exp_annotations:
              summary: "the store holds writes back at s2:8480"
              description: "The disk hangs or has failed, or the extent index can't keep up with new extents."
              runbook: docs/troubleshooting/operating.md#it-is-slow

  - name: overcommit that two servers report is one alert
    interval: 1m
    input_series:
      - series: sandrift_alerts{job="sandrift",instance="s1:8480",alert="Overcommitted"}
        values: 0 1x5
      - series: sandrift_alerts{job="sandrift",instance="s2:8480",alert="Overcommitted"}
        values: 0 1x5
    alert_rule_test:
      - eval_time: 4m
        alertname: SandriftOvercommitted
        exp_alerts:
          - exp_labels: {severity: warning, job: sandrift}
            exp_annotations:
              summary: "more space is provisioned for volumes than there is"
              description: "Writes will fail if the volumes fill up. 'sandrift cluster capacity' has the figures; store.overcommit sets the threshold."
              runbook: docs/troubleshooting/operating.md#overcommit
      - eval_time: 4m
        alertname: SandriftStoreFullSoon
        exp_alerts: []

  - name: ZooKeeper is away for minutes, and not just for an election
    interval: 1m
    input_series:
      - series: sandrift_zookeeper_connected{instance="s1:8480"}
        values: 1 0 1 0x10
    alert_rule_test:
      - eval_time: 2m
        alertname: SandriftZooKeeperAway
      - eval_time: 4m
        alertname: SandriftZooKeeperAway
        exp_alerts:
          - exp_labels: {severity: critical, instance: "s1:8480"}
            exp_annotations:
              summary: "s1:8480 can't reach ZooKeeper"
              description: "Mounted volumes are served, but logins, failovers and all changes wait. Start ZooKeeper, or repair the network."
              runbook: docs/troubleshooting/operating.md#zookeeper-is-away

  - name: a server's alert fires for that server only
    interval: 1m
    input_series:
      - {series: 'sandrift_own_alerts{job="sandrift",instance="s1:8480",alert="Saturated"}', values: 1x9}
      - {series: 'sandrift_own_alerts{job="sandrift",instance="s2:8480",alert="Saturated"}', values: 0x9}
    alert_rule_test:
      - eval_time: 5m
        alertname: SandriftSaturated
        exp_alerts:
          - exp_labels: {severity: warning, job: sandrift, instance: "s1:8480"}
            exp_annotations:
              summary: "s1:8480 is saturated"
              description: "The part with the largest value in sandrift_pressure_part_ratio says which resource it is."
              runbook: docs/troubleshooting/operating.md#it-is-slow
