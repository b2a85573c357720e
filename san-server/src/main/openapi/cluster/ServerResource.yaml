tag: servers
paths:
  /v1/server:
    get:
      operationId: getLocalServer
      summary: "The server that answers, its store, and all members"
      responses:
        200:
          description: The server
          record: LocalServerView
          example:
            id: server-1
            portals: ["127.0.0.1:44881"]
            peer: "127.0.0.1:33129"
            admin: "127.0.0.1:42871"
            version: development
            started: "2026-11-27T03:38:09.852448018Z"
            store: {capacityBytes: 64449003520, allocatedBytes: 0}
            members:
              - id: server-1
                portals: ["127.0.0.1:44881"]
                peer: "127.0.0.1:33129"
                admin: "127.0.0.1:42871"
                version: development
                started: "2026-11-27T03:38:09.852448018Z"
              - id: server-2
                portals: ["127.0.0.1:36519"]
                peer: "127.0.0.1:39995"
                admin: "127.0.0.1:39557"
                version: development
                started: "2026-11-27T03:38:14.781828877Z"
