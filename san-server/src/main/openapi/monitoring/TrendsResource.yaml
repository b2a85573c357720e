tag: monitoring
paths:
  /v1/trends:
    get:
      operationId: getTrends
      summary: "Capacity, load and latency: by the minute for a day, by the hour for 31 days"
      parameters:
        - name: since
          in: query
          description: "such as 30d, yesterday or 2026-11-27T04:00:00Z; a day before until unless given"
          schema: {type: string}
        - {name: until, in: query, description: now unless given, schema: {type: string}}
        - {name: server, in: query, description: one running server instead of the cluster, schema: {type: string}}
        - name: points
          in: query
          description: "about so many at most, 1 to 750; 750 unless given"
          schema: {type: integer}
      responses:
        200:
          description: The trends
          record: TrendsView
          example:
            server: ""
            stepSeconds: 3600
            at: [1795752000, 1795755600]
            series: {usedBytes: [1073741824, 1174405120], latencyP99Micros: [null, 410]}
      problems: [400, 404]
