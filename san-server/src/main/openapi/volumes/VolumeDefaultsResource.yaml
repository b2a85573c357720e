tag: volumes
paths:
  /v1/volume-defaults:
    get:
      operationId: getVolumeDefaults
      summary: "What a volume gets that is created now, unless its request says otherwise"
      responses:
        200:
          description: The defaults that depend on the settings and the cluster
          record: VolumeDefaultsView
          example: {replicas: 2}
