tag: audit
paths:
  /v1/audit:
    get:
      operationId: searchAudit
      summary: "What happened, the newest first: changes, refused logins, lost servers, alerts"
      parameters:
        - {name: user, in: query, description: only this user's or subject's, schema: {type: string}}
        - name: action
          in: query
          description: "only what has this in its action, such as drain, or DELETE"
          schema: {type: string}
        - name: kind
          in: query
          description: "all, or a list of change, login, server, alert; change unless given"
          schema: {type: string}
        - {name: volume, in: query, description: only what concerns this volume, schema: {type: string}}
        - name: since
          in: query
          description: "from this time on, such as 2026-11-27T04:00:00Z, 2h or yesterday; in UTC unless it names a zone"
          schema: {type: string}
        - {name: until, in: query, description: before this time, schema: {type: string}}
        - name: limit
          in: query
          description: "the most, 100 unless given"
          schema: {type: integer, minimum: 1, maximum: 1000, default: 100}
      responses:
        200:
          description: The changes
          record: AuditView
          example:
            entries:
              - at: "2026-11-27T04:00:00.123Z"
                server: server-1
                user: ann
                role: operator
                from: "10.1.0.7"
                trace: 4a8c01be6f03d2e7
                action: "POST /v1/servers/{id}/drain"
                target: server-2
                outcome: done
                status: 202
                request: POST /v1/servers/server-2/drain
                body: ""
                detail: ""
            missing: []
      problems: [400]
