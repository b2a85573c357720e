tag: monitoring
paths:
  /v1/capacity:
    get:
      operationId: getCapacity
      summary: "Space used, free and promised at the running servers, and the time until full"
      parameters:
        - name: addBytes
          in: query
          description: answer as if so many more bytes were promised
          schema: {type: integer}
      responses:
        200:
          description: The capacity
          record: CapacityView
          example:
            capacityBytes: 107374182400
            usedBytes: 21474836480
            freeBytes: 85899345920
            promisedBytes: 96636764160
            growthBytesPerDay: 1073741824
            basisSeconds: 604800
            fullInSeconds: 6912000
            fullFirst: server-1
            overcommitPercent: 100
            servers:
              - id: server-1
                capacityBytes: 107374182400
                usedBytes: 21474836480
                freeBytes: 85899345920
                promisedBytes: 96636764160
                growthBytesPerDay: 1073741824
                basisSeconds: 604800
                fullInSeconds: 6912000
            missing: []
            warnings: []
      problems: [400]
