tag: disks
paths:
  /v1/disks:
    get:
      operationId: listDisks
      summary: The disks of all servers
      responses:
        200:
          description: The disks
          record: DisksView
          example:
            disks:
              - server: c
                name: d1
                path: /srv/sandrift/d1
                state: ok
                advice: ""
                capacityBytes: 8001563222016
                usedBytes: 3280640921026
                volumes: 12
            missing: []
    post:
      operationId: addDisks
      summary: "Add disks: label empty, mounted file systems and use them"
      requestBody: {record: DiskAdditionRequest, example: {server: c, paths: [/srv/sandrift/d1]}}
      responses:
        200:
          description: The disks
          record: DisksView
          example: &disks
            disks:
              - server: c
                name: d1
                path: /srv/sandrift/d1
                state: ok
                advice: ""
                capacityBytes: 8001563222016
                usedBytes: 3280640921026
                volumes: 12
      problems: [404, 409, 422]
  /v1/disks/needs:
    get:
      operationId: getDiskNeeds
      summary: "What the catalog expects of a server's disks and data directory, also while it is down"
      parameters: [{name: server, in: query, description: By default the one that is asked, schema: {type: string}}]
      responses:
        200:
          description: The disks that weren't given up
          record: DiskNeedsView
          example:
            cluster: 0b9d6c1e-52f4-4c0a-9d53-7e1f4a2b8c60
            running: true
            removed: false
            disks: [{id: 5f2c8a74-1d3b-4e69-a0c7-93b1e6d4f825, name: d1, volumes: [db, scratch], lastCopies: [scratch]}]
      problems: [422]
  /v1/disks/{server}/{name}/drain:
    post:
      operationId: drainDisk
      summary: "Drain a disk: begin to move its copies to the server's other disks"
      responses: {200: {description: The disks, record: DisksView, example: *disks}}
      problems: [404, 409]
  /v1/disks/{server}/{name}/undrain:
    post:
      operationId: undrainDisk
      summary: "Undrain a disk: let it take copies again"
      requestBody: {required: false, record: DiskUndrainRequest, example: {allowPlain: false}}
      responses: {200: {description: The disks, record: DisksView, example: *disks}}
      problems: [404, 409]
  /v1/disks/{server}/{name}/class:
    post:
      operationId: setDiskClass
      summary: Set the class of a disk
      requestBody: {record: DiskClassRequest, example: {diskClass: hdd}}
      responses:
        200:
          description: The disks
          record: DisksView
          example:
            disks:
              - server: c
                name: d1
                path: /srv/sandrift/d1
                state: ok
                advice: ""
                capacityBytes: 8001563222016
                usedBytes: 3280640921026
                volumes: 12
                diskClass: hdd
      problems: [404, 409, 422]
  /v1/disks/{server}/{name}/remove:
    post:
      operationId: removeDisk
      summary: "Remove a disk: drain and erase a working one, or give up a dead one"
      requestBody: {record: DiskRemovalRequest, example: {acceptLoss: false}}
      responses:
        200:
          description: The disks
          record: DisksView
          example:
            disks:
              - server: c
                name: d1
                path: /srv/sandrift/d1
                state: ok
                advice: ""
                capacityBytes: 8001563222016
                usedBytes: 3280640921026
                volumes: 12
            lostVolumes: []
      problems: [404, 409]
