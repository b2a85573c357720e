tag: monitoring
paths:
  /v1/load:
    get:
      operationId: getLoad
      summary: "The load of the system as this server sees it: every server's pressure and what makes it up"
      parameters:
        - name: details
          in: query
          description: With each server's heaviest resources and sessions
          schema: {type: boolean, default: false}
      responses:
        200:
          description: The load
          record: LoadView
          example:
            at: "2026-11-27T03:39:02.137955487Z"
            mean: 0.193
            max: 0.343
            imbalance: 1.781
            servers:
              - server: server-1
                liveness: alive
                draining: false
                services: []
                heardAt: "2026-11-27T03:39:01.962019715Z"
                pressure: 0.042
                predicted: 0.042
                limitedBy: depth
                parts: {depth: 0.042, latency: 0.0, network: 0.0, storage: 0.0, cpu: 0.0}
                sessions: 0
                inFlight: 1.351
                knee: 32.0
                readsPerSecond: 0.0
                writesPerSecond: 0.0
                readBytesPerSecond: 0
                writtenBytesPerSecond: 0
                latencyP50Micros: 0.0
                latencyP99Micros: 0.0
                unloadedP99Micros: 37799.916
                cpu: 0.125
                network: 0.0
                dirtyBytes: 0
                flushMillis: 0.0
                storeStalled: 0.0
                gcPause: 0.0
                usedBytes: 0
                capacityBytes: 64448999424
                resources:
                  - resource: f64a0fcb-ae63-418f-9197-fcc135df2675/55
                    operationsPerSecond: 260.283
                    bytesPerSecond: 1066118
                    queue: 0.0
                  - resource: f64a0fcb-ae63-418f-9197-fcc135df2675/56
                    operationsPerSecond: 253.55
                    bytesPerSecond: 1038541
                    queue: 0.0
                clients: []
              - server: server-2
                liveness: alive
                draining: false
                services: []
                heardAt: "2026-11-27T03:39:01.238120927Z"
                pressure: 0.343
                predicted: 0.343
                limitedBy: depth
                parts: {depth: 0.343, latency: 0.0, network: 0.0, storage: 0.0, cpu: 0.0}
                sessions: 1
                inFlight: 10.978
                knee: 32.0
                readsPerSecond: 13739.0
                writesPerSecond: 0.0
                readBytesPerSecond: 56274000
                writtenBytesPerSecond: 0
                latencyP50Micros: 395.26
                latencyP99Micros: 2392.1
                unloadedP99Micros: 3480.0
                cpu: 0.225
                network: 0.0
                dirtyBytes: 0
                flushMillis: 0.0
                storeStalled: 0.0
                gcPause: 0.0
                usedBytes: 0
                capacityBytes: 64449011712
                resources:
                  - resource: f64a0fcb-ae63-418f-9197-fcc135df2675/35
                    operationsPerSecond: 297.56
                    bytesPerSecond: 1218800
                    queue: 0.0
                  - resource: f64a0fcb-ae63-418f-9197-fcc135df2675/5
                    operationsPerSecond: 296.29
                    bytesPerSecond: 1213600
                    queue: 0.0
                clients:
                  - session: 32d06eecb470
                    client: "iqn.2026-11.io.sandrift:client"
                    service: default
                    since: "2026-11-27T03:38:57.940Z"
                    operationsPerSecond: 11836.0
                    bytesPerSecond: 48479000
                    queue: 9.683
                    locality: {server-1: 0.53, server-2: 0.47}
            nodes: []
  /v1/load/history:
    get:
      operationId: getLoadHistory
      summary: "How the load varied in the last ten minutes, one point a second, oldest first"
      parameters:
        - name: points
          in: query
          description: "How many points at most, the latest"
          schema: {type: integer, minimum: 1, maximum: 600, default: 600}
      responses:
        200:
          description: The points
          record: LoadHistoryView
          example:
            points:
              - at: "2026-11-27T03:38:11.012974914Z"
                mean: 0.0
                max: 0.0
                imbalance: 1.0
                sessions: 0
                servers:
                  server-1:
                    pressure: 0.0
                    operationsPerSecond: 0.0
                    bytesPerSecond: 0
                    parts: {depth: 0.0, latency: 0.0, network: 0.0, storage: 0.0, cpu: 0.0}
              - at: "2026-11-27T03:38:11.963128907Z"
                mean: 0.0
                max: 0.0
                imbalance: 1.0
                sessions: 0
                servers:
                  server-1:
                    pressure: 0.0
                    operationsPerSecond: 0.0
                    bytesPerSecond: 0
                    parts: {depth: 0.0, latency: 0.0, network: 0.0, storage: 0.0, cpu: 0.0}
