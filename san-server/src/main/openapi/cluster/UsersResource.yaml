tag: users
paths:
  /v1/whoami:
    get:
      operationId: getCaller
      summary: Who the server takes the caller for
      responses: {200: {description: Name and role, record: CallerView, example: {name: ann, role: operator}}}
  /v1/users:
    get:
      operationId: listUsers
      summary: "All users, by name"
      parameters: [after, limit]
      responses:
        200:
          description: The users; their tokens are kept nowhere
          record: UserList
          example:
            users: [{name: ann, role: operator, created: "2026-11-21T09:00:00Z", rotated: "2026-11-21T09:00:00Z"}]
    post:
      operationId: createUser
      summary: "Make a user; the answer has its token, which is never shown again"
      requestBody: {record: UserRequest, example: {name: ann, role: operator}}
      responses: {201: {description: Made, headers: {Location: {schema: {type: string}}}, record: UserTokenView}}
      problems: [409, 422]
  /v1/users/{user}:
    parameters: [UserName]
    delete:
      operationId: deleteUser
      summary: "Delete a user; its token is worthless from then on, and streams opened with it end"
      responses: {204: {description: Gone}}
      problems: [404]
  /v1/users/{user}/token:
    parameters: [UserName]
    post:
      operationId: rotateUserToken
      summary: Give a user a new token; the old one is worthless from then on
      requestBody:
        description: "Without a lifetime, the new token lasts as long as the old one did"
        required: false
        record: UserTokenRequest
        example: {expiresInSeconds: 7776000}
      responses: {200: {description: The user with its new token, record: UserTokenView}}
      problems: [404]
  /v1/users/{user}/quota:
    parameters: [UserName]
    put:
      operationId: setUserQuota
      summary: Change the quota of a user who is bound to a prefix
      requestBody: {record: QuotaRequest, example: {quotaBytes: 1099511627776}}
      responses:
        200:
          description: The user
          record: UserView
          example:
            name: k8s
            role: admin
            created: "2026-12-01T12:00:00Z"
            rotated: "2026-12-01T12:00:00Z"
            prefix: k8s-
            quotaBytes: 1099511627776
      problems: [404, 422]
