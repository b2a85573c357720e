tag: snapshots
paths:
  /v1/schedules:
    get:
      operationId: listAllSchedules
      summary: The snapshot schedules of all volumes
      responses:
        200:
          description: By volume
          record: SnapshotScheduleList
          example: &snapshotScheduleList
            schedules: [{volume: db, every: 1h, everySeconds: 3600, keep: 24, next: "2026-12-01T10:00:00Z"}]
  /v1/volumes/{name}/schedules:
    parameters: [VolumeName]
    get:
      operationId: listSchedules
      summary: A volume's snapshot schedules
      responses:
        200: {description: The most frequent first, record: SnapshotScheduleList, example: *snapshotScheduleList}
      problems: [404]
    put:
      operationId: replaceSchedules
      summary: Replace a volume's schedules; a new one takes its first snapshot at once
      requestBody: {record: SchedulesRequest, example: {schedules: [{every: 1h, keep: 24}]}}
      responses: {200: {description: Its schedules now, record: SnapshotScheduleList, example: *snapshotScheduleList}}
      problems: [400, 404, 422]
    delete:
      operationId: removeSchedules
      summary: Remove all of a volume's schedules; their snapshots stay
      responses: {200: {description: Those that are left, record: SnapshotScheduleList, example: *snapshotScheduleList}}
      problems: [404]
  /v1/volumes/{name}/schedules/{every}:
    parameters:
      - VolumeName
      - name: every
        in: path
        required: true
        schema: {type: string, pattern: "^[0-9]+[mhdw]$", description: "Minutes, hours, days or weeks, from 1m to 366d"}
    delete:
      operationId: removeSchedule
      summary: Remove one schedule; its snapshots stay
      responses: {200: {description: Those that are left, record: SnapshotScheduleList, example: *snapshotScheduleList}}
      problems: [404]
