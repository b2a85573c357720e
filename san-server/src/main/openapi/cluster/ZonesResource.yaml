tag: cluster
paths:
  /v1/zones:
    get:
      operationId: listZones
      summary: "The named zones, and whether each may fail"
      responses:
        200:
          description: The zones
          record: ZoneList
          example: &zoneList
            preferred: east
            zones:
              - name: east
                servers: [a, b]
                votes: 2
                freeBytes: 34084860461056
                hosts: [10.1.0.0/25]
                mayFail: true
                risks: []
            notes: []
    put:
      operationId: changeZones
      summary: "Choose the zone that keeps serving in a network split, or say where hosts stand; what is left out stays"
      requestBody: {record: ZonesRequest, example: {preferred: ""}}
      responses: {200: {description: The zones, record: ZoneList, example: *zoneList}}
