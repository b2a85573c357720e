# Alert rules for Prometheus. Check: promtool check rules alerts.yaml; test: promtool test rules alerts-test.yaml.
# The rules pass on the servers' own alerts, which have the thresholds and delays. Only these judge for themselves: ServerDown, ServerSuspect
# and ZooKeeperAway, which must work when the cluster doesn't.
groups:
  - name: sandrift
    rules:
      - alert: SandriftServerDown
        expr: up{job="sandrift"} == 0 unless on (job) (count by (job) (up{job="sandrift"} == 0) <= max by (job) (sandrift_servers_off_for_maintenance))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} doesn't answer"
          description: "Its metrics can't be read for a minute. If it is down, data that have no other copy are not served until it is back."
          runbook: docs/troubleshooting/operating.md#a-server-is-down

      - alert: SandriftVolumeUnreachable
        expr: max without (instance) (sandrift_volume_online) == 0 and on (job) sandrift_alerts{alert="VolumeUnreachable"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "data of volume {{ $labels.volume }} can't be reached"
          description: "No copy in sync serves some of its partitions, and I/O there waits. Start the missing servers."
          runbook: docs/troubleshooting/operating.md#a-volume-is-unreachable

      - alert: SandriftWritesWaiting
        expr: (max without (instance) (sandrift_volume_copies) > 0) < max without (instance) (sandrift_volume_min_in_sync) and on (job) sandrift_alerts{alert="WritesWaiting"} > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "writes to volume {{ $labels.volume }} wait"
          description: "Fewer copies are in sync than its min-in-sync. Start the missing servers, or lower it."
          runbook: docs/troubleshooting/operating.md#a-volume-lacks-copies

      - alert: SandriftCopiesMissing
        expr: (max without (instance) (sandrift_volume_copies) > 0) < max without (instance) (sandrift_volume_copies_wanted) unless max without (instance) (sandrift_volume_in_maintenance) == 1 and on (job) sandrift_alerts{alert="CopiesMissing"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "volume {{ $labels.volume }} lacks copies: {{ $value }} in sync"
          description: "With one copy left, one more loss makes data unreachable. 'sandrift volume show' tells what is being rebuilt, and until when."
          runbook: docs/troubleshooting/operating.md#a-volume-lacks-copies

      - alert: SandriftRebuildStalled
        expr: max by (job) (sandrift_alerts{alert="RebuildStalled"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "copies are missing, and none has been made for half an hour"
          description: "There may be no server with free space for them, or too many servers are away."
          runbook: docs/troubleshooting/operating.md#a-volume-lacks-copies

      - alert: SandriftServerSuspect
        expr: max without (instance) (sandrift_servers{liveness="suspect"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} servers are suspect"
          description: "They are registered, and haven't been heard of for some heartbeats: overloaded, paused, or cut off from ZooKeeper."
          runbook: docs/troubleshooting/operating.md#a-server-is-suspect

      - alert: SandriftSaturated
        expr: max without (alert) (sandrift_own_alerts{alert="Saturated"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is saturated"
          description: "The part with the largest value in sandrift_pressure_part_ratio says which resource it is."
          runbook: docs/troubleshooting/operating.md#it-is-slow

      - alert: SandriftImbalanced
        expr: max without (instance) (sandrift_system_imbalance_ratio) and on (job) sandrift_alerts{alert="Imbalanced"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the busiest server has {{ $value | humanize }} times the mean pressure"
          description: "Moving sessions hasn't evened it out for a quarter of an hour: one volume may be the cause, or the policy doesn't move."
          runbook: docs/troubleshooting/operating.md#the-load-stays-uneven

      - alert: SandriftLatencyHigh
        expr: max without (alert) (sandrift_own_alerts{alert="LatencyHigh"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "commands are slow at {{ $labels.instance }}"
          description: "Look at the disk, at the pressure's parts, and at the server's neighbours."
          runbook: docs/troubleshooting/operating.md#it-is-slow

      - alert: SandriftOvercommitted
        expr: max by (job) (sandrift_alerts{alert="Overcommitted"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "more space is provisioned for volumes than there is"
          description: "Writes will fail if the volumes fill up. 'sandrift cluster capacity' has the figures; store.overcommit sets the threshold."
          runbook: docs/troubleshooting/operating.md#overcommit

      - alert: SandriftStoreFullSoon
        expr: max by (job) (sandrift_alerts{alert="StoreFullSoon"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "a store will be full within a week"
          description: "'sandrift cluster capacity' tells which, and when. Free space, or add a server and repartition."
          runbook: docs/troubleshooting/operating.md#overcommit

      - alert: SandriftStoreFilling
        expr: max without (alert) (sandrift_own_alerts{alert=~"StoreFilling|StoreFull"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "a disk of {{ $labels.instance }} is nearly full"
          description: "Volumes are thin and may grow beyond it. Free space, or add a server and repartition."
          runbook: docs/tasks/disks.md#as-a-disk-fills

      - alert: SandriftStoreFull
        expr: max without (alert) (sandrift_own_alerts{alert="StoreFull"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "the store of {{ $labels.instance }} is full"
          description: "Writes that need space are about to fail, or fail already."
          runbook: docs/troubleshooting/operating.md#the-store-is-full

      - alert: SandriftFlushSlow
        expr: max without (alert) (sandrift_own_alerts{alert="FlushSlow"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "flushes are slow at {{ $labels.instance }}"
          description: "The disk is slow to make writes durable: it may be failing, or others use it too."
          runbook: docs/troubleshooting/operating.md#it-is-slow

      - alert: SandriftBlocksDamaged
        expr: max without (alert) (sandrift_own_alerts{alert="BlocksDamaged"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has damaged blocks that no other copy has repaired"
          description: "Reading them fails. 'sandrift store scrub --status' names the volumes and offsets."
          runbook: docs/explanations/checksums.md#blocks-are-damaged

      - alert: SandriftChecksumErrors
        expr: max without (alert) (sandrift_own_alerts{alert="ChecksumErrors"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the disk of {{ $labels.instance }} has changed stored data"
          description: "None of it was served. Check the disk, and run 'sandrift store scrub'."
          runbook: docs/explanations/checksums.md#blocks-are-damaged

      - alert: SandriftCopiesDiffered
        expr: max without (alert) (sandrift_own_alerts{alert="CopiesDiffered"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "a scrub at {{ $labels.instance }} has found copies with different data"
          description: "'sandrift store scrub --status' names the volumes and offsets. Check those data."
          runbook: docs/explanations/checksums.md#copies-differed

      - alert: SandriftStoreStalled
        expr: max without (alert) (sandrift_own_alerts{alert="StoreStalled"} or (sandrift_own_alerts{alert=~"DiskHung|DiskFailed"} and on (instance) sandrift_store_stalled_ratio > 0.2)) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "the store holds writes back at {{ $labels.instance }}"
          description: "The disk hangs or has failed, or the extent index can't keep up with new extents."
          runbook: docs/troubleshooting/operating.md#it-is-slow

      - alert: SandriftScheduleFailing
        expr: max by (job) (sandrift_alerts{alert="ScheduleFailing"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "scheduled snapshots aren't being taken or deleted"
          description: "'sandrift snapshot schedule list' tells of which volumes, and why."
          runbook: docs/tasks/snapshots.md#schedules

      - alert: SandriftMemoryShort
        expr: max without (alert) (sandrift_own_alerts{alert="MemoryShort"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is short of Java heap"
          description: "Give it more by SANDRIFT_JAVA_OPTS=-Xmx..., or lower limits.sessions."
          runbook: docs/troubleshooting/operating.md#memory

      - alert: SandriftZooKeeperAway
        expr: sandrift_zookeeper_connected == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} can't reach ZooKeeper"
          description: "Mounted volumes are served, but logins, failovers and all changes wait. Start ZooKeeper, or repair the network."
          runbook: docs/troubleshooting/operating.md#zookeeper-is-away

      # These two pass on the alerts that have no rule of their own.
      - alert: SandriftCriticalAlert
        expr: max by (job, alert) (sandrift_alerts{alert=~"LinkFaulty|DiskMissing|DiskHung|DiskFailed|DiskFull|BackupVerificationFailed|BackupAfterLoss|AuditBacklogHigh|MirrorSplit|MirrorUnreachable|MirrorSourceLost|TokenExpired"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Sandrift has raised {{ $labels.alert }}"
          description: "'sandrift cluster alerts' says what is wrong, and what to do."
          runbook: docs/troubleshooting/operating.md#alerts

      - alert: SandriftWarningAlert
        expr: max by (job, alert) (sandrift_alerts{alert=~"BackupOverdue|BackupFailed|AuditForwardingFailing|AuditCopyFailing|StandbyBehind|MirrorBehind|MirrorNotReady|SnapshotLimitNear|CertificateExpiring|ClockWrong|ZooKeeperMemberDown|ServerImpaired|ServerStarved|DiskSlow|DiskFailing|DiskWorn|DiskHot|DiskUnencrypted|DiskKeyUnsaved|ServerSlow|SafeSpaceLow|SavingsAtRisk|ZoneAtRisk|SingleCopy|MinInSyncLow|NoSpaceForCopy|MinimumUnmet|HostNeverFlushes|InternalError|RestartNeeded|TokenExpiring|DiskRestored|CatalogRestored|SsoProviderFailing|DiskKeyOld"}) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Sandrift has raised {{ $labels.alert }}"
          description: "'sandrift cluster alerts' says what is wrong, and what to do."
          runbook: docs/troubleshooting/operating.md#alerts

      - alert: SandriftCatalogOutdated
        expr: max by (job) (sandrift_alerts{alert="CatalogOutdated"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "ZooKeeper is older than the data"
          description: "Volumes are not served, and nothing is freed. 'sandrift cluster status' says what to do."
          runbook: docs/troubleshooting/recovery.md#zookeeper
