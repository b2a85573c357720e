tag: volumes
paths:
  /v1/volumes/{name}/map:
    parameters: [VolumeName]
    get:
      operationId: getVolumeMap
      summary: Which server holds which partition
      responses:
        200:
          description: "The partition map, and what each server holds"
          record: VolumeMapView
          example:
            volume: demo
            version: 0
            servers: [{server: alpha, partitions: 1, extents: 3, allocatedBytes: 3145728}]
            partitions: [{partition: 0, server: alpha, epoch: 1, replicas: [alpha], inSync: [alpha]}]
      problems: [404, 409]
