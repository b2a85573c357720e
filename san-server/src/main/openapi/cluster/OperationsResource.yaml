tag: operations
paths:
  /v1/operations:
    get:
      operationId: listOperations
      summary: "What goes on in the cluster after its request was answered, and what has ended lately; the newest first"
      parameters:
        - name: kind
          in: query
          description: only this kind
          schema: {type: string, enum: [backup, repartition, drain, remove, move, clone]}
        - name: state
          in: query
          description: only in this state
          schema: {type: string, enum: [running, paused, done, failed, cancelled]}
      responses:
        200:
          description: The operations
          record: OperationList
          example:
            operations:
              - id: remove-server-2
                kind: remove
                target: server-2
                state: running
                progress: 0.4
                detail: "plan 7 is running: 12 of 30 partitions have moved; server-2 serves no sessions and takes no new ones"
                by: ann
                started: "2026-11-27T04:00:00.123Z"
                links:
                  self: /v1/operations/remove-server-2
                  server: /v1/servers/server-2
                  plan: /v1/repartition/plans/7
            missing: []
      problems: [503, 504]
  /v1/operations/{id}:
    get:
      operationId: getOperation
      summary: "One operation, and how far it is"
      responses:
        200:
          description: The operation
          record: OperationView
          example:
            id: remove-server-2
            kind: remove
            target: server-2
            state: running
            progress: 0.4
            detail: "plan 7 is running: 12 of 30 partitions have moved; server-2 serves no sessions and takes no new ones"
            by: ann
            started: "2026-11-27T04:00:00.123Z"
            links: {self: /v1/operations/remove-server-2, server: /v1/servers/server-2, plan: /v1/repartition/plans/7}
      problems: [404, 503, 504]
