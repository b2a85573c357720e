tag: sessions
paths:
  /v1/sessions:
    get:
      operationId: listSessions
      summary: Search and list the sessions of all servers
      parameters:
        - {name: volume, in: query, description: only of this volume, schema: {type: string}}
        - {name: server, in: query, description: only at this server, schema: {type: string}}
        - {name: client, in: query, description: only of this initiator, schema: {type: string}}
        - after
        - limit
        - offset
        - name: search
          in: query
          description: "Words that must all occur in the id, client, address, volume, server or service class, in any case"
          schema: {type: string}
        - name: sort
          in: query
          description: The order; a minus in front reverses it. Ties are by id
          schema:
            type: string
            enum:
              - id
              - client
              - address
              - volume
              - server
              - since
              - commands
              - read
              - written
              - "-id"
              - "-client"
              - "-address"
              - "-volume"
              - "-server"
              - "-since"
              - "-commands"
              - "-read"
              - "-written"
            default: id
      responses:
        200:
          description: The sessions
          record: SessionList
          example:
            sessions:
              - id: 32d06eecb470
                client: "iqn.2026-11.io.sandrift:client"
                isid: 8090eb6397b6
                address: "127.0.0.1:39874"
                volume: demo
                target: "iqn.2026-11.io.sandrift:demo"
                serviceClass: default
                server: server-2
                since: "2026-11-27T03:38:57.940Z"
                commands: 69319
                bytesRead: 283910144
                bytesWritten: 0
                movingTo: null
                why:
                  at: "2026-11-27T03:38:57.618Z"
                  kind: move
                  session: 32d06eecb470
                  client: "iqn.2026-11.io.sandrift:client"
                  volume: demo
                  serviceClass: default
                  from: server-1
                  to: server-2
                  policy: request
                  by: server-1
                  reason: asked for by an administrator
                  trace: 5454c832331c909e
                  numbers: {}
      problems: [404]
  /v1/sessions/{id}:
    get:
      operationId: getSession
      summary: "One session, and every decision about it: why is this client here?"
      responses:
        200:
          description: The session
          record: SessionView
          example:
            id: 32d06eecb470
            client: "iqn.2026-11.io.sandrift:client"
            isid: 8090eb6397b6
            address: "127.0.0.1:39874"
            volume: demo
            target: "iqn.2026-11.io.sandrift:demo"
            serviceClass: default
            server: server-2
            since: "2026-11-27T03:38:57.940Z"
            commands: 69801
            bytesRead: 285847552
            bytesWritten: 0
            movingTo: null
            why:
              at: "2026-11-27T03:38:57.618Z"
              kind: move
              session: 32d06eecb470
              client: "iqn.2026-11.io.sandrift:client"
              volume: demo
              serviceClass: default
              from: server-1
              to: server-2
              policy: request
              by: server-1
              reason: asked for by an administrator
              trace: 5454c832331c909e
              numbers: {}
            decisions:
              - at: "2026-11-27T03:38:58.113Z"
                kind: move
                session: 32d06eecb470
                client: "iqn.2026-11.io.sandrift:client"
                volume: demo
                serviceClass: default
                from: server-1
                to: server-2
                policy: request
                by: server-1
                reason: asked for by an administrator
                trace: 5454c832331c909e
                numbers: {}
              - at: "2026-11-27T03:38:52.610Z"
                kind: allocation
                session: 32d06eecb470
                client: "iqn.2026-11.io.sandrift:client"
                volume: demo
                serviceClass: default
                from: server-1
                to: server-1
                policy: adaptive
                by: server-1
                reason: "server-1 is the best of 2: predicted pressure 0.00, 53% of the blocks"
                trace: 0400069ef5408a63
                numbers:
                  expected: 0.0
                  locality.server-1: 0.531
                  predicted.server-1: 0.0
                  score.server-1: 0.002
                  score.server-2: 0.002
  /v1/sessions/{id}/move:
    post:
      operationId: moveSession
      summary: "Move a session: waits until it has arrived, unless asked with Prefer: respond-async"
      parameters:
        - name: Prefer
          in: header
          description: "respond-async answers at once, with an operation to watch"
          schema: {type: string}
      requestBody: {record: MoveRequest}
      responses:
        200: {description: The session where it is now, record: SessionView}
        202:
          description: It is on its way
          headers: {Location: {description: "the operation to watch, /v1/operations/{id}", schema: {type: string}}}
          record: SessionView
      problems: [404, 409, 422, 504]
  /v1/assignments:
    get:
      operationId: listAssignments
      summary: "The last decisions of all servers, the newest first"
      parameters:
        - {name: session, in: query, description: only about this session, schema: {type: string}}
        - name: designations
          in: query
          description: "only who became the intake of a service, or the master"
          schema: {type: boolean, default: false}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}}
      responses:
        200:
          description: The decisions
          record: AssignmentList
          example:
            assignments:
              - at: "2026-11-27T03:38:58.113Z"
                kind: move
                session: 32d06eecb470
                client: "iqn.2026-11.io.sandrift:client"
                volume: demo
                serviceClass: default
                from: server-1
                to: server-2
                policy: request
                by: server-1
                reason: asked for by an administrator
                trace: 5454c832331c909e
                numbers: {}
              - at: "2026-11-27T03:38:52.610Z"
                kind: allocation
                session: 32d06eecb470
                client: "iqn.2026-11.io.sandrift:client"
                volume: demo
                serviceClass: default
                from: server-1
                to: server-1
                policy: adaptive
                by: server-1
                reason: "server-1 is the best of 2: predicted pressure 0.00, 53% of the blocks"
                trace: 0400069ef5408a63
                numbers:
                  expected: 0.0
                  locality.server-1: 0.531
                  predicted.server-1: 0.0
                  score.server-1: 0.002
                  score.server-2: 0.002
