tag: sso
paths:
  /v1/sso:
    get:
      operationId: getSso
      summary: "The settings of single sign-on, and this server's last check of the provider"
      responses:
        200:
          description: "The settings, without the client secret"
          record: SsoView
          example:
            enabled: true
            settings:
              issuer: "https://id.example.com/realms/it"
              clientId: sandrift
              confidential: true
              privateAuthority: false
              claim: groups
              roles: [{role: admin, group: /storage-admins}]
              scopes: []
              redirects: ["https://192.0.2.100:8480/"]
              deviceFlow: false
              lifetimeSeconds: 28800
    put:
      operationId: configureSso
      summary: "Configure single sign-on; absent fields keep their values, and sign-ins that it no longer allows end"
      requestBody:
        record: SsoRequest
        example:
          issuer: "https://id.example.com/realms/it"
          clientId: sandrift
          roles: [{role: admin, group: /storage-admins}]
      responses: {200: {description: The new settings, record: SsoView}}
      problems: [409, 422, 502]
    delete:
      operationId: disableSso
      summary: Switch single sign-on off; all sign-ins end
      responses: {204: {description: Done}}
  /v1/sso/sign-ins:
    get:
      operationId: listSignIns
      summary: "The sign-ins that are valid now, by name"
      parameters: [after, limit]
      responses:
        200:
          description: The sign-ins; their tokens are kept nowhere
          record: SignInList
          example:
            signIns:
              - id: 5f1c09a27be4d310
                name: "sso:ann@example.com"
                issuer: "https://id.example.com/realms/it"
                subject: "248289761001"
                role: admin
                flow: device
                from: "192.0.2.7"
                created: "2027-01-05T09:20:00Z"
                expires: "2027-01-05T17:20:00Z"
            total: 1
  /v1/sso/sign-ins/end:
    post:
      operationId: endSignIns
      summary: End sign-ins; those that have ended already are ignored
      requestBody: {record: EndSignInsRequest, example: {ids: [5f1c09a27be4d310]}}
      responses: {204: {description: Done}}
      problems: [422]
