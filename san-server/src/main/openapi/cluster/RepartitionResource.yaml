tag: repartition
paths:
  /v1/repartition/plan:
    post:
      operationId: previewPlan
      summary: "Preview a repartition plan: nothing is moved"
      requestBody: {record: RepartitionRequest}
      responses: {200: {description: The plan, record: PlanView}}
      problems: [400, 409, 422, 503]
  /v1/repartition/plans:
    get:
      operationId: listPlans
      summary: "Plans that run or ran, the newest first"
      responses:
        200:
          description: The plans
          record: PlanRunList
          example:
            plans:
              - id: 1
                purpose: remove server-2
                state: done
                moves: 34
                bytes: 0
                bytesPerSecond: 0
                by: local
                created: "2026-11-27T03:39:02.518778534Z"
                note: ""
                ended: "2026-11-27T03:39:03.390384360Z"
      problems: [503]
    post:
      operationId: runPlan
      summary: "Run a repartition plan: the one that is given, or one made anew"
      requestBody: {record: PlanRunRequest}
      responses:
        202:
          description: It runs
          headers: {Location: {description: "the operation to watch, /v1/operations/{id}", schema: {type: string}}}
          record: PlanRunView
      problems: [400, 409, 422, 503]
  /v1/repartition/plans/{id}:
    parameters: [PlanId]
    get:
      operationId: getPlan
      summary: "One plan, and how far it is"
      responses:
        200:
          description: The plan
          record: PlanProgressView
          example:
            id: 1
            purpose: remove server-2
            state: done
            moves: 34
            bytes: 0
            bytesPerSecond: 0
            by: local
            created: "2026-11-27T03:39:02.518778534Z"
            note: ""
            ended: "2026-11-27T03:39:03.390384360Z"
            movesMade: 34
            bytesMoved: 0
            currentBytesPerSecond: 0
            servers: []
            plan:
              format: 1
              purpose: remove server-2
              bytes: 0
              leastBytes: 0
              moves:
                - volume: db
                  volumeId: 59cd9ab3-fa6b-4cf4-aae7-b65d6185e7b7
                  partition: 1
                  from: server-2
                  to: server-1
                  bytes: 0
                - volume: db
                  volumeId: 59cd9ab3-fa6b-4cf4-aae7-b65d6185e7b7
                  partition: 4
                  from: server-2
                  to: server-1
                  bytes: 0
              servers:
                - server: server-1
                  partitionsBefore: 38
                  partitionsAfter: 72
                  usedBytesBefore: 0
                  usedBytesAfter: 0
                  capacityBytes: 64448925696
                  pressureBefore: 0.042
                  pressureAfter: 0.385
                - server: server-2
                  partitionsBefore: 34
                  partitionsAfter: 0
                  usedBytesBefore: 0
                  usedBytesAfter: 0
                  capacityBytes: 64448925696
                  pressureBefore: 0.343
                  pressureAfter: 0.0
      problems: [404, 503]
  /v1/repartition/plans/{id}/pause:
    parameters: [PlanId]
    post:
      operationId: pausePlan
      summary: "Pause a repartition plan: break off the copying until the plan is resumed"
      responses: {200: {description: The plan, record: PlanRunView}}
      problems: [404, 409, 503]
  /v1/repartition/plans/{id}/resume:
    parameters: [PlanId]
    post:
      operationId: resumePlan
      summary: Resume a repartition plan
      responses: {200: {description: The plan, record: PlanRunView}}
      problems: [404, 409, 503]
  /v1/repartition/plans/{id}/undo:
    parameters: [PlanId]
    post:
      operationId: undoPlan
      summary: "Undo a repartition plan: run the way back of a plan that is over"
      responses: {200: {description: The plan, record: PlanRunView}}
      problems: [404, 409, 503]
  /v1/repartition/plans/{id}/cancel:
    parameters: [PlanId]
    post:
      operationId: cancelPlan
      summary: "Cancel a repartition plan: what has moved goes back, unless keep=true"
      parameters: [{name: keep, in: query, schema: {type: boolean, default: false}}]
      responses: {200: {description: The plan, record: PlanRunView}}
      problems: [400, 404, 409, 503]
  /v1/repartition/plans/{id}/rate:
    parameters: [PlanId]
    put:
      operationId: setPlanRate
      summary: "Limit the rate of a repartition plan: set the most that the plan copies each second; 0 is no limit"
      requestBody: {record: PlanRateRequest}
      responses: {200: {description: The plan, record: PlanRunView}}
      problems: [400, 404, 409, 422, 503]
  /v1/volumes/{name}/load:
    parameters: [VolumeName]
    get:
      operationId: getVolumeLoad
      summary: "What passes through each partition of a volume, and where it falls"
      responses:
        200:
          description: The load
          record: VolumeLoadView
          example:
            volume: db
            partitions:
              - {partition: 0, server: server-1, operationsPerSecond: 0.0, bytesPerSecond: 0.0}
              - {partition: 1, server: server-2, operationsPerSecond: 0.0, bytesPerSecond: 0.0}
      problems: [404, 409, 503]
