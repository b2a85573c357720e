tag: volumes
paths:
  /v1/volumes/{name}/why:
    parameters: [VolumeName]
    get:
      operationId: diagnoseVolume
      summary: "Watch a volume for a few seconds, and say why it is not faster"
      parameters:
        - name: seconds
          in: query
          description: How long to watch
          schema: {type: integer, minimum: 1, maximum: 10, default: 3}
      responses:
        200:
          description: The causes
          record: DiagnosisView
          example:
            volume: db
            seconds: 3
            cause: limit
            queueDepth: 32.0
            use: {iops: 4990, bytesPerSecond: 20439040, latencyMicros: 6400, limitedShare: 0.97}
            findings:
              - cause: limit
                share: 0.97
                subject: ""
                summary: Commands wait for the volume's own limit of 5000 IOPS.
                advice: "Raise it, or allow a --burst: 'sandrift volume limit db --max-iops 10000'."
            missing: []
      problems: [404, 429, 504]
