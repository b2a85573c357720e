tag: trash
paths:
  /v1/trash:
    get:
      operationId: listTrash
      summary: List the trash; the newest first
      parameters:
        - {name: volume, in: query, description: Only those with this id or former name, schema: {type: string}}
      responses: {200: {description: The deleted volumes that can be restored, record: TrashView}}
      problems: [503]
    delete:
      operationId: emptyTrash
      summary: Empty the trash
      responses: {200: {description: They are deleted for good, record: PurgeView}}
      problems: [503]
  /v1/trash/{volume}:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, or the name that it had", schema: {type: string}}
    delete:
      operationId: purgeVolume
      summary: Purge a volume from the trash
      responses: {200: {description: It is deleted for good, record: PurgeView}}
      problems: [404, 409, 503]
  /v1/trash/{volume}/restore:
    parameters:
      - {name: volume, in: path, required: true, description: "Its id, or the name that it had", schema: {type: string}}
    post:
      operationId: restoreVolume
      summary: "Restore a volume; of several with that name, the one that was deleted last"
      requestBody: {record: TrashRestoreRequest}
      responses: {200: {description: The volume as it is now, record: VolumeView}}
      problems: [404, 409, 422, 503]
