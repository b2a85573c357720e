tag: servers
paths:
  /v1/servers:
    get:
      operationId: listServers
      summary: All servers of the cluster
      responses:
        200:
          description: The servers
          record: ServerList
          example:
            servers:
              - id: server-1
                portals: ["127.0.0.1:44881"]
                admin: "127.0.0.1:42871"
                state: alive
                draining: false
                sessions: 0
                pressure: 0.042
                master: true
                serviceClasses: []
              - id: server-2
                portals: ["127.0.0.1:36519"]
                admin: "127.0.0.1:39557"
                state: alive
                draining: false
                sessions: 1
                pressure: 0.343
                master: false
                serviceClasses: []
  /v1/servers/{id}:
    get:
      operationId: getServer
      summary: One server of the cluster
      parameters: [names]
      responses:
        200:
          description: The server
          record: ServerView
          example:
            id: server-2
            portals: ["127.0.0.1:36519"]
            admin: "127.0.0.1:39557"
            state: alive
            draining: false
            sessions: 1
            pressure: 0.343
            master: false
            serviceClasses: []
  /v1/servers/{id}/address-users:
    get:
      operationId: getAddressUsers
      summary: "Name those who may have stored a server's addresses, and need others when it is removed"
      responses:
        200:
          description: What to do about them
          record: AddressUsersView
          example: {warnings: [], notes: ["Replace https://192.0.2.12:8480 wherever it is configured: …"]}
  /v1/servers/{id}/drain:
    post:
      operationId: drainServer
      summary: "Drain a server: move every session off a server, and hold new ones off; it goes on until none is left"
      parameters: [names]
      responses:
        202:
          description: It is being emptied
          headers: {Location: {description: "the operation to watch, /v1/operations/{id}", schema: {type: string}}}
          record: ServerView
  /v1/servers/{id}/undrain:
    post:
      operationId: undrainServer
      summary: "Undrain a server: let a server take sessions again"
      parameters: [names]
      responses: {200: {description: The server, record: ServerView}}
  /v1/servers/{id}/remove:
    post:
      operationId: removeServer
      summary: "Remove a server: hold sessions and new partitions off, and move those that it has to the others"
      parameters: [names]
      requestBody: {record: ServerRemovalRequest, example: {bytesPerSecond: 52428800}}
      responses:
        202:
          description: It is being emptied
          headers: {Location: {description: "the operation to watch, /v1/operations/{id}", schema: {type: string}}}
          record: ServerView
      problems: [404, 409, 422, 503]
  /v1/servers/{id}/maintenance:
    put:
      operationId: beginMaintenance
      summary: "Begin or extend a server's maintenance: it is drained, and its copies are neither rebuilt nor alerted"
      parameters: [names]
      requestBody: {record: MaintenanceRequest, example: {seconds: 14400}}
      responses: {200: {description: The server, record: ServerView}}
      problems: [404, 409, 422, 503]
    delete:
      operationId: endMaintenance
      summary: "End a server's maintenance: it takes sessions again"
      parameters: [names]
      responses: {200: {description: The server, record: ServerView}}
      problems: [404, 503]
