tag: snapshots
paths:
  /v1/snapshots:
    get:
      operationId: listSnapshots
      summary: "Snapshots, by volume and the oldest first"
      parameters:
        - name: volume
          in: query
          description: Only those of this volume
          schema: {$ref: "#/components/schemas/VolumeName"}
        - sizes
        - after
        - limit
        - label
        - name: volumeDeleted
          in: query
          description: Only those that have outlived their volumes
          schema: {type: boolean, default: false}
      responses: {200: {description: The snapshots, record: SnapshotList}}
      problems: [404, 503]
    post:
      operationId: createSnapshots
      summary: "Take a snapshot: of one or more volumes at the same moment, all or none"
      requestBody: {record: SnapshotRequest, example: {names: ["db:monday", "log:monday"]}}
      responses: {201: {description: They are taken and durable; Location names the first, record: SnapshotList}}
      problems: [404, 409, 422, 503]
  /v1/snapshots/{snapshot}:
    parameters: [SnapshotName]
    get:
      operationId: getSnapshot
      summary: One snapshot
      parameters: [sizes]
      responses: {200: {description: The snapshot, record: SnapshotView}}
      problems: [404, 503]
    delete:
      operationId: deleteSnapshot
      summary: "Delete a snapshot: its target goes too, and its clones stay"
      parameters:
        - cutOff
        - {name: dryRun, in: query, description: Change nothing, schema: {type: boolean, default: false}}
      responses:
        200: {description: "Of a dry run: it could be deleted, and would free ownBytes", record: SnapshotView}
        204: {description: It is gone; its space comes back in the background}
      problems: [404, 409, 503]
  /v1/snapshots/{snapshot}/changes:
    parameters: [SnapshotName]
    get:
      operationId: listSnapshotChanges
      summary: The byte ranges in which it may differ from another snapshot
      parameters:
        - name: since
          in: query
          description: "A snapshot of the same lineage; without, all that it holds"
          schema: {$ref: "#/components/schemas/SnapshotName"}
        - name: offset
          in: query
          description: The nextOffset of the part before
          schema: {type: integer, format: int64, minimum: 0, default: 0}
      responses:
        200: {description: "A part of the ranges, ascending; it may be empty and yet not the last", record: ChangeList}
      problems: [404, 422, 503]
  /v1/snapshots/{snapshot}/target:
    parameters: [SnapshotName]
    put:
      operationId: publishSnapshot
      summary: "Publish a snapshot: as a read-only target, under its volume's access list"
      responses: {200: {description: "The snapshot, with its URLs", record: SnapshotView}}
      problems: [404, 503]
    delete:
      operationId: unpublishSnapshot
      summary: "Unpublish a snapshot: take its target away"
      parameters: [cutOff]
      responses: {200: {description: The snapshot, record: SnapshotView}}
      problems: [404, 409, 503]
  /v1/snapshots/{snapshot}/rollback:
    parameters: [SnapshotName]
    post:
      operationId: rollBackVolume
      summary: "Roll back to a snapshot: make its volume read as it does"
      parameters:
        - cutOff
        - name: acceptLoss
          in: query
          description: Needed for a damaged snapshot
          schema: {type: boolean, default: false}
        - name: keep
          in: query
          description: Whether a new snapshot holds the state before
          schema: {type: boolean, default: true}
      responses:
        200: {description: "Done; unless keep is false, a new snapshot holds the state before", record: RollbackView}
      problems: [404, 409, 503]
  /v1/volumes/{name}/changes:
    parameters: [VolumeName]
    get:
      operationId: listVolumeChanges
      summary: The byte ranges in which it may differ now from a snapshot; writes in flight may be missed
      parameters:
        - name: since
          in: query
          description: "A snapshot of the same lineage; without, all that it holds"
          schema: {$ref: "#/components/schemas/SnapshotName"}
        - name: offset
          in: query
          description: The nextOffset of the part before
          schema: {type: integer, format: int64, minimum: 0, default: 0}
      responses:
        200: {description: "A part of the ranges, ascending; it may be empty and yet not the last", record: ChangeList}
      problems: [404, 422, 503]
  /v1/snapshots/{snapshot}/labels:
    parameters: [SnapshotName]
    put:
      operationId: labelSnapshot
      summary: Set and remove a snapshot's labels
      requestBody: {record: LabelsRequest}
      responses: {200: {description: The snapshot as it is now, record: SnapshotView}}
      problems: [400, 404, 422, 503]
