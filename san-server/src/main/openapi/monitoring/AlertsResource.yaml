tag: monitoring
paths:
  /v1/alerts:
    get:
      operationId: listAlerts
      summary: "The open alerts, critical ones first"
      responses:
        200:
          description: The alerts
          record: AlertList
          example:
            alerts:
              - name: FlushSlow
                severity: warning
                server: server-2
                since: "2026-11-27T04:00:00Z"
                summary: a flush takes 310 ms at server server-2; check its disk
