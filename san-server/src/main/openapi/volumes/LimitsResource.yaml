tag: limits
paths:
  /v1/volumes/{name}/limits:
    parameters: [VolumeName]
    get:
      operationId: getVolumeLimits
      summary: "A volume's limits, beside its use"
      responses:
        200:
          description: Its limits
          record: VolumeLimitsView
          example:
            volume: db
            serviceClass: gold
            own: {maxIops: 5000, maxBytesPerSecond: 209715200, burst: "2x:60s", minIops: 500}
            ofClass: {maxIops: 0, maxBytesPerSecond: 0, burst: none, minIops: 0}
            limits: {maxIops: 5000, maxBytesPerSecond: 209715200, burst: "2x:60s", minIops: 500}
            use: {iops: 4990, bytesPerSecond: 20439040, latencyMicros: 6400, limitedShare: 0.97}
            missing: []
      problems: [404]
    put:
      operationId: changeVolumeLimits
      summary: Change a volume's limits; fields that are left out stay
      requestBody:
        record: LimitsRequest
        example: &limitsRequest
          maxIops: 5000
          maxBytesPerSecond: 209715200
          burst: "2x:60s"
          minIops: 500
      responses: {200: {description: Its limits now, record: VolumeLimitsView}}
      problems: [404, 422]
    delete:
      operationId: removeVolumeLimits
      summary: Remove a volume's own limits; those of its class hold then
      responses: {200: {description: Its limits now, record: VolumeLimitsView}}
      problems: [404]
  /v1/limits:
    get:
      operationId: listClassLimits
      summary: The service classes that have limits
      responses:
        200:
          description: By name
          record: ClassLimitsList
          example:
            classes:
              - serviceClass: gold
                limits: {maxIops: 5000, maxBytesPerSecond: 209715200, burst: "2x:60s", minIops: 500}
  /v1/limits/{service}:
    parameters:
      - {name: service, in: path, required: true, description: A service class, schema: {type: string}, example: gold}
    get:
      operationId: getClassLimits
      summary: The limits of each volume of a service class
      responses:
        200:
          description: Its limits
          record: ClassLimitsView
          example:
            serviceClass: gold
            limits: {maxIops: 5000, maxBytesPerSecond: 209715200, burst: "2x:60s", minIops: 500}
      problems: [422]
    put:
      operationId: changeClassLimits
      summary: Change a class's limits; fields that are left out stay
      requestBody: {record: LimitsRequest, example: *limitsRequest}
      responses: {200: {description: Its limits now, record: ClassLimitsView}}
      problems: [422]
    delete:
      operationId: removeClassLimits
      summary: Remove a class's limits
      responses: {200: {description: Its limits now, record: ClassLimitsView}}
      problems: [422]
