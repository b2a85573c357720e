tag: volumes
paths:
  /v1/volumes/{name}/recovery:
    parameters: [VolumeName]
    get:
      operationId: previewVolumeRecovery
      summary: What a recovery would lose; changes nothing
      parameters:
        - name: from
          in: query
          required: true
          description: The running server whose copies are kept
          schema: {type: string}
        - name: isOff
          in: query
          description: "Servers that are off for good, separated by commas"
          schema: {type: string}
      responses:
        200:
          description: What would be done
          record: VolumeRecoveryView
          example: &volumeRecovery
            volume: db
            from: server-1
            fingerprint: 0f8e2c1a-57b3-3d49-9a60-4c1d7e52b8f3
            taken: 1
            of: 64
            mustBeOff: [server-2]
            givenUp: [server-2]
            partitions: [{partition: 7, copy: stale, outcome: all writes since this copy fell behind are lost}]
      problems: [404, 409, 422]
    post:
      operationId: recoverVolume
      summary: "Recover a volume from one server's copy: go on with what one server has of the partitions that nobody can lead; loses data"
      requestBody: {record: VolumeRecoveryRequest, example: {from: server-1, acceptLoss: true, isOff: [server-2]}}
      responses: {200: {description: What was done, record: VolumeRecoveryView, example: *volumeRecovery}}
      problems: [404, 409, 422]
