tag: access
paths:
  /v1/volumes/{name}/access:
    parameters: [VolumeName]
    get:
      operationId: getAccess
      summary: Who may log in to the volume
      responses:
        200:
          description: The list as it is now
          record: AccessView
          example: &access
            volume: demo
            open: false
            rules: [{allow: true, initiator: "iqn.2026-11.com.example:host1", network: ""}]
            chapUsers: [host1]
      problems: [404]
  /v1/volumes/{name}/access/open:
    parameters: [VolumeName]
    put:
      operationId: setOpen
      summary: "Open or close a volume to all hosts: open the volume to everybody that no rule keeps out, or close it"
      requestBody: {record: OpenRequest, example: {open: false}}
      responses: {200: {description: The list as it is now, record: AccessView, example: *access}}
      problems: [404, 409, 422]
  /v1/volumes/{name}/access/pass:
    parameters: [VolumeName]
    post:
      operationId: createPass
      summary: "Issue a pass to copy a volume: let one command in to copy the volume, whatever its list says, for an hour or two"
      requestBody: {record: PassRequest, example: {}}
      responses:
        200:
          description: "What to log in with. The list stays as it is, and the pass ends by itself"
          record: PassView
          example:
            initiator: "iqn.2026-11.io.sandrift:copy.5f0c7a91e2d34b68.0f3a6c1d9b8e4f7702a5c8d1e6b3f940"
            user: copy-499416
            secret: 64 hexadecimal digits
            expires: "2026-12-18T19:00:00Z"
      problems: [404, 422]
  /v1/volumes/{name}/access/rules:
    parameters: [VolumeName]
    put:
      operationId: setAccessRule
      summary: "Set an access rule: let in, or keep out, an initiator or a network; takes the place of a rule about the same"
      requestBody: {record: RuleRequest, example: {allow: true, network: 10.1.0.0/16}}
      responses: {200: {description: The list as it is now, record: AccessView, example: *access}}
      problems: [404, 409, 422]
    delete:
      operationId: removeAccessRule
      summary: "Remove an access rule: remove the rule about this initiator and network"
      parameters:
        - {name: initiator, in: query, description: As in the rule, schema: {type: string}}
        - {name: network, in: query, description: As in the rule, schema: {type: string}}
        - name: disconnect
          in: query
          description: End the sessions whose logins the changed list refuses
          schema: {type: boolean}
        - name: keepSessions
          in: query
          description: "Let those sessions continue until their hosts log out. With neither choice, such a change is refused"
          schema: {type: boolean}
      responses: {200: {description: The list as it is now, record: AccessView, example: *access}}
      problems: [404, 409, 422]
  /v1/volumes/{name}/access/chap:
    parameters: [VolumeName]
    put:
      operationId: setChapUser
      summary: "Set a CHAP user: with the initiators that may use it; the secret is never shown"
      requestBody: {record: ChapRequest, example: {user: host1, secret: twelve or more bytes}}
      responses: {200: {description: The list as it is now, record: AccessView, example: *access}}
      problems: [404, 409, 422]
    delete:
      operationId: removeChapUser
      summary: Remove a CHAP user
      parameters:
        - {name: user, in: query, description: Its name, schema: {type: string}}
        - name: disconnect
          in: query
          description: End the sessions whose logins the changed list refuses
          schema: {type: boolean}
        - name: keepSessions
          in: query
          description: "Let those sessions continue until their hosts log out. With neither choice, such a change is refused"
          schema: {type: boolean}
      responses: {200: {description: The list as it is now, record: AccessView, example: *access}}
      problems: [404, 409, 422]
  /v1/volumes/{name}/access/mutual-chap:
    parameters: [VolumeName]
    put:
      operationId: setMutualChapUser
      summary: "Set the target's CHAP user: for mutual CHAP; the secret is never shown"
      requestBody: {record: MutualChapRequest, example: {user: host1, secret: twelve or more bytes}}
      responses: {200: {description: The list as it is now, record: AccessView, example: *access}}
      problems: [404, 409, 422]
    delete:
      operationId: removeMutualChapUser
      summary: Remove the target's CHAP user
      parameters:
        - {name: user, in: query, description: Its name, schema: {type: string}}
        - name: disconnect
          in: query
          description: End the sessions whose logins the changed list refuses
          schema: {type: boolean}
        - name: keepSessions
          in: query
          description: "Let those sessions continue until their hosts log out. With neither choice, such a change is refused"
          schema: {type: boolean}
      responses: {200: {description: The list as it is now, record: AccessView, example: *access}}
      problems: [404, 409, 422]
