tag: sessions
paths:
  /v1/sessions/{id}/disconnect:
    post:
      operationId: disconnectSession
      summary: End a session. Its initiator may log in again unless the access list keeps it out
      responses:
        200:
          description: The session that was ended
          record: EndedSessionView
          example:
            id: 32d06eecb470
            client: "iqn.2026-11.com.example:host1"
            address: "10.1.0.7:39874"
            volume: db
            server: server-2
