tag: monitoring
paths:
  /v1/capacity/without/{part}:
    get:
      operationId: previewLoss
      summary: "What the loss of a server, a disk or a zone would do; changes nothing"
      parameters:
        - name: part
          in: path
          required: true
          description: "a server, a disk such as server-2:d1, or a zone"
          schema: {type: string}
      responses:
        200:
          description: The forecast
          record: LossView
          example:
            without: server-2
            lostServers: [server-2]
            stopped: [scratch]
            writesWait: []
            notRebuilt: []
            copiedBytes: 10737418240
            waitsForRemoval: false
            servers: [{id: server-1, capacityBytes: 107374182400, usedBytes: 21474836480, usedBytesAfter: 32212254720}]
      problems: [404, 503]
