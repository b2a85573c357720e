tag: cluster
paths:
  /v1/cluster:
    get:
      operationId: getClusterStatus
      summary: "All servers, and what is wrong in words"
      parameters: [names]
      responses:
        200:
          description: The cluster as the server that answers sees it; what only another server knows is asked of it
          record: ClusterStatusView
          example:
            health: degraded
            answeredBy: alpha
            problems: [server beta doesn't answer (no answer in time)]
            zookeeper: {connect: "127.0.0.1:2181", connected: true}
            servers:
              - id: alpha
                portals: ["127.0.0.1:3260"]
                peer: "127.0.0.1:3262"
                admin: "127.0.0.1:8480"
                version: "0.1.0"
                started: "2026-11-21T09:00:00Z"
                roles: [master]
                health: ok
                capacityBytes: 1099511627776
                allocatedBytes: 1048576
                sessions: 2
