tag: mirrors
paths:
  /v1/pair-tokens:
    post:
      operationId: createPairToken
      summary: "Make a token with which another site pairs, once, within an hour"
      requestBody: {required: false, record: PairTokenRequest, example: {}}
      responses:
        200:
          description: The token for 'sandrift mirror pair'; never shown again
          record: PairTokenView
          example: {token: sdp1_..., expires: "2027-01-02T10:15:00Z"}
      problems: [409, 422]
  /v1/pairs:
    post:
      operationId: createPair
      summary: Pair with another site; pairing again renews the secrets
      requestBody: {record: PairRequest, example: {name: east, token: sdp1_..., as: west}}
      responses:
        201:
          description: The pair
          record: PairView
          example: &pair
            name: east
            localName: west
            addresses: ["https://192.0.2.11:8480"]
            quotaBytes: 0
            standbyBytes: 107374182400
            bytesPerSecond: 0
            problem: ""
      problems: [409, 422]
  /v1/pairs/{pair}:
    parameters: [{name: pair, in: path, required: true, schema: {type: string}, example: east}]
    delete:
      operationId: deletePair
      summary: Unpair from a site; refused while it has mirrors here
      parameters:
        - {name: force, in: query, description: Even so; the mirrors then stop, schema: {type: boolean, default: false}}
      responses: {204: {description: Unpaired}}
      problems: [404, 409]
  /v1/pairs/{pair}/limits:
    parameters: [{name: pair, in: path, required: true, schema: {type: string}, example: east}]
    put:
      operationId: setPairLimits
      summary: Limit a paired site
      requestBody: {record: PairLimitsRequest, example: {bytesPerSecond: 10485760}}
      responses: {200: {description: The pair, record: PairView, example: *pair}}
      problems: [404, 422]
