tag: access
paths:
  /v1/volumes/{name}/tokens:
    parameters: [VolumeName]
    post:
      operationId: createHostToken
      summary: "Make a token with which one host attaches the volume, once"
      requestBody: {record: HostTokenRequest, example: {exclusive: true}}
      responses:
        200:
          description: The token for 'sandrift host attach'; never shown again
          record: HostTokenView
          example: {volume: demo, token: sdh1_..., expires: "2026-12-01T13:00:00Z"}
      problems: [404, 409, 422]
