tag: disks
paths:
  /v1/scrub:
    get:
      operationId: getScrub
      summary: "How far the check of stored blocks is, and what is damaged"
      parameters: [{name: server, in: query, description: Only this one, schema: {type: string}}]
      responses:
        200:
          description: Each server's scrub
          record: ScrubView
          example: &scrub
            servers:
              - server: server-1
                state: running
                doneBytes: 268435456
                totalBytes: 1073741824
                bytesPerSecond: 33554432
                foundBlocks: 3
                damagedBlocks: 1
                lastEnded: "2026-11-21T09:00:00Z"
                damage: [{offset: 1048576, length: 4096, names: [db, "db:monday"]}]
            missing: []
      problems: [404]
    post:
      operationId: startScrub
      summary: "Start a scrub: begin to check all stored blocks against their checksums"
      requestBody: {record: ScrubRequest, example: {bytesPerSecond: 209715200}}
      responses: {200: {description: Each server's scrub, record: ScrubView, example: *scrub}}
      problems: [404, 422]
