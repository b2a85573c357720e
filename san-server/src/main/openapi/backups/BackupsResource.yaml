tag: backups
paths:
  /v1/backups:
    get:
      operationId: showBackups
      summary: "Show targets, schedules, each volume's newest backup, standby volumes and running jobs"
      responses: {200: {description: The result., record: BackupStatusView}}
  /v1/backup-targets/{target}:
    put:
      operationId: addBackupTarget
      summary: Add a backup target; or change its credentials or its use
      requestBody: {record: BackupTargetRequest}
      responses: {200: {description: The result., record: BackupTargetView}}
    delete:
      operationId: removeBackupTarget
      summary: Remove a backup target; its backups stay
      responses: {204: {description: Done.}}
  /v1/backup-targets/{target}/backups:
    get:
      operationId: listBackups
      summary: List the backups at a target
      parameters:
        - {name: volume, in: query, schema: {type: string, description: Name or id.}}
        - {name: label, in: query, schema: {type: string, description: "A selector, such as team=web."}}
      responses: {200: {description: The result., record: BackupList}}
    post:
      operationId: createBackup
      summary: Back volumes up; all of one moment
      requestBody: {record: BackupRequest}
      responses: {202: {description: The job has begun. Location names its operation., record: BackupJobView}}
  /v1/backup-targets/{target}/backups/{volume}/{id}:
    delete:
      operationId: deleteBackup
      summary: Delete a backup
      responses: {204: {description: Done.}}
  /v1/backup-targets/{target}/restores:
    get:
      operationId: planRestores
      summary: "Show which of a target's volumes the cluster lacks, each with its newest backup"
      parameters:
        - {name: label, in: query, schema: {type: string, description: "A selector, such as team=web."}}
        - name: acceptLoss
          in: query
          schema: {type: boolean, description: Also plan backups that follow a loss of data.}
      responses: {200: {description: Restore those that are missing by volumeId and id., record: RestorePlanView}}
    post:
      operationId: restoreBackup
      summary: Restore a backup; or make a standby volume
      requestBody: {record: BackupRestoreRequest}
      responses: {202: {description: The job has begun. Location names its operation., record: BackupJobView}}
  /v1/backup-targets/{target}/verifications:
    post:
      operationId: verifyBackups
      summary: "Verify backups; all, a volume's, or one"
      requestBody: {record: BackupVerifyRequest}
      responses: {202: {description: The job has begun. Location names its operation., record: BackupJobView}}
  /v1/backup-targets/{target}/collections:
    post:
      operationId: collectBackups
      summary: Free the space of deleted backups
      responses: {202: {description: The job has begun. Location names its operation., record: BackupJobView}}
  /v1/backup-targets/{target}/expirations:
    post:
      operationId: expireBackups
      summary: Delete the old backups of volumes that the cluster no longer has
      requestBody: {record: ExpirationRequest}
      responses: {200: {description: "The volumes whose backups are deleted, or would be.", record: ExpirationView}}
  /v1/backup-targets/{target}/schedules:
    post:
      operationId: scheduleBackups
      summary: "Schedule backups; of one of volume, serviceClass or label"
      requestBody: {record: BackupScheduleRequest}
      responses: {200: {description: The result., record: BackupScheduleView}}
  /v1/backup-schedules/{id}:
    delete:
      operationId: removeBackupSchedule
      summary: Remove a schedule of backups
      responses: {204: {description: Done.}}
  /v1/backup-standbys/{volume}/promotion:
    post:
      operationId: promoteStandby
      summary: "Promote a standby volume; after 202, repeat once the newer backup is applied"
      parameters:
        - {name: now, in: query, schema: {type: boolean, description: Don't look for a newer backup.}}
        - name: force
          in: query
          schema: {type: boolean, description: Also if the rest of its group can't have the same backup.}
      responses:
        200: {description: The result., record: StandbyView}
        202: {description: The job has begun. Location names its operation., record: BackupJobView}
  /v1/backup-losses/{volume}:
    delete:
      operationId: acceptLoss
      summary: "Accept a volume as it is after a loss of data, and back it up"
      responses: {200: {description: A job for each target with backups from before the loss., record: BackupJobList}}
  /v1/backup-jobs/{id}:
    delete:
      operationId: cancelBackupJob
      summary: Cancel a backup job
      responses: {204: {description: Done.}}
