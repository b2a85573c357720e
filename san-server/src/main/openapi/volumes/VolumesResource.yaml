tag: volumes
paths:
  /v1/volumes:
    get:
      operationId: listVolumes
      summary: Search and list volumes
      parameters:
        - after
        - limit
        - offset
        - name: search
          in: query
          description: "Words that must all occur in the name or service class, in any case; or an id, or a target"
          schema: {type: string}
        - name: sort
          in: query
          description: "The order; a minus in front reverses it. By health, the worst come first"
          schema:
            type: string
            enum:
              - name
              - size
              - used
              - sessions
              - iops
              - throughput
              - created
              - class
              - replicas
              - health
              - "-name"
              - "-size"
              - "-used"
              - "-sessions"
              - "-iops"
              - "-throughput"
              - "-created"
              - "-class"
              - "-replicas"
              - "-health"
            default: name
        - name: state
          in: query
          description: "Only with these states of redundancy, separated by commas"
          schema: {type: string}
        - {name: class, in: query, description: Only of this service class, schema: {type: string}}
        - {name: server, in: query, description: Only with partitions at this server, schema: {type: string}}
        - label
      responses:
        200:
          description: The volumes
          record: VolumeList
          example:
            volumes:
              - name: db
                id: 59cd9ab3-fa6b-4cf4-aae7-b65d6185e7b7
                sizeBytes: 67108864
                allocatedBytes: 0
                blockBytes: 512
                stripeUnitBytes: 1048576
                partitions: 8
                serviceClass: default
                multipath: false
                created: "2026-11-27T03:38:47.550Z"
                target: "iqn.2026-11.io.sandrift:db"
                lun: 0
                online: true
                sessions: 0
                localShare: 1.0
                urls: ["iscsi://127.0.0.1:44881/iqn.2026-11.io.sandrift:db/0"]
              - name: demo
                id: f64a0fcb-ae63-418f-9197-fcc135df2675
                sizeBytes: 1073741824
                allocatedBytes: 0
                blockBytes: 512
                stripeUnitBytes: 1048576
                partitions: 64
                serviceClass: default
                multipath: false
                created: "2026-11-27T03:38:14.820Z"
                target: "iqn.2026-11.io.sandrift:demo"
                lun: 0
                online: true
                sessions: 1
                localShare: 1.0
                urls: ["iscsi://127.0.0.1:44881/iqn.2026-11.io.sandrift:demo/0"]
      problems: [503]
    post:
      operationId: createVolume
      summary: Create a volume; asking again for the same changes nothing
      requestBody: {record: VolumeRequest}
      responses:
        200: {description: "It existed already, as asked for", record: VolumeView}
        201:
          description: "Created, and mountable if online is true"
          headers: {Location: {schema: {type: string}}}
          record: VolumeView
        202:
          description: An independent clone is being copied; Location names the operation
          headers: {Location: {schema: {type: string}}}
          record: VolumeView
      problems: [400, 404, 409, 413, 415, 422, 503]
  /v1/volumes/{name}:
    parameters: [VolumeName]
    get:
      operationId: getVolume
      summary: One volume
      responses:
        200:
          description: The volume
          record: VolumeView
          example:
            name: db
            id: 59cd9ab3-fa6b-4cf4-aae7-b65d6185e7b7
            sizeBytes: 67108864
            allocatedBytes: 0
            blockBytes: 512
            stripeUnitBytes: 1048576
            partitions: 8
            serviceClass: default
            multipath: false
            created: "2026-11-27T03:38:47.550Z"
            target: "iqn.2026-11.io.sandrift:db"
            lun: 0
            online: true
            sessions: 0
            localShare: 1.0
            urls: ["iscsi://127.0.0.1:44881/iqn.2026-11.io.sandrift:db/0"]
      problems: [404, 503]
    patch:
      operationId: changeVolume
      summary: "Change a volume: also while it is in use"
      requestBody: {record: VolumeChangeRequest}
      responses: {200: {description: The volume as it is now, record: VolumeView}}
      problems: [400, 404, 409, 413, 415, 422, 503]
    delete:
      operationId: deleteVolume
      summary: "Delete a volume; it waits in the trash, and its name is free at once"
      parameters:
        - name: withSnapshots
          in: query
          description: Delete its snapshots too
          schema: {type: boolean, default: false}
        - name: disconnect
          in: query
          description: "Cut off the hosts that have it, or one of its snapshots, mounted"
          schema: {type: boolean, default: false}
        - name: force
          in: query
          description: Both withSnapshots and disconnect
          schema: {type: boolean, default: false}
        - name: keepSnapshots
          in: query
          description: Its snapshots stay usable until each is deleted
          schema: {type: boolean, default: false}
        - {name: now, in: query, description: Bypass the trash, schema: {type: boolean, default: false}}
      responses: {204: {description: It is gone}}
      problems: [400, 404, 409, 503]
  /v1/volumes/{name}/properties:
    parameters: [VolumeName]
    put:
      operationId: changeVolumeWithPut
      summary: "Change a volume: the same as PATCH of the volume, for clients that have none"
      requestBody: {record: VolumeChangeRequest}
      responses: {200: {description: The volume as it is now, record: VolumeView}}
      problems: [400, 404, 409, 413, 415, 422, 503]
  /v1/volumes/{name}/size:
    parameters: [VolumeName]
    put:
      operationId: resizeVolume
      summary: "Make a volume larger; the same as PATCH of the volume, for clients that have none"
      requestBody: {record: ResizeRequest}
      responses: {200: {description: The volume with its new size, record: VolumeView}}
      problems: [400, 404, 413, 415, 422, 503]
  /v1/volumes/{name}/labels:
    parameters: [VolumeName]
    put:
      operationId: labelVolume
      summary: Set and remove a volume's labels; the same as PATCH of the volume
      requestBody: {record: LabelsRequest}
      responses: {200: {description: The volume as it is now, record: VolumeView}}
      problems: [400, 404, 422, 503]
