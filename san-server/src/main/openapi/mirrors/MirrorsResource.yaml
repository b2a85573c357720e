tag: mirrors
paths:
  /v1/mirrors:
    get:
      operationId: listMirrors
      summary: List the mirrors and the paired sites
      responses:
        200:
          description: "All, by name"
          record: MirrorList
          example:
            mirrors:
              - name: shop
                pair: east
                role: standby
                peerRole: active
                epoch: 1
                state: ok
                advice: ""
                syncedAt: "2027-01-02T09:15:00Z"
                lagSeconds: 21
                intervalSeconds: 30
                label: ""
                volumes: [db, log]
                points: [{name: mirror-20270102-091500-3fa2c81d77e0b4c9, taken: "2027-01-02T09:15:00Z"}]
                differingBytes: 0
            pairs:
              - name: east
                localName: west
                addresses: ["https://192.0.2.11:8480"]
                quotaBytes: 0
                standbyBytes: 107374182400
                bytesPerSecond: 0
                problem: ""
            unmirroredVolumes: 3
    post:
      operationId: createMirror
      summary: Create a mirror; the other site begins to copy within seconds
      requestBody: {record: MirrorRequest, example: {name: shop, pair: west, volumes: [db, log]}}
      responses:
        201:
          description: The mirror
          record: MirrorView
          example: &mirror
            name: shop
            pair: west
            role: active
            peerRole: standby
            epoch: 1
            state: ok
            advice: ""
            syncedAt: "2027-01-02T09:15:00Z"
            lagSeconds: 21
            intervalSeconds: 30
            label: ""
            volumes: [db, log]
            points: [{name: mirror-20270102-091500-3fa2c81d77e0b4c9, taken: "2027-01-02T09:15:00Z"}]
            differingBytes: 0
      problems: [404, 409, 422]
  /v1/mirrors/{mirror}:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    get:
      operationId: getMirror
      summary: Show a mirror
      parameters:
        - {name: refresh, in: query, description: Ask the other site first, schema: {type: boolean, default: false}}
      responses:
        200:
          description: The mirror
          record: MirrorView
          example: &mirror2
            name: shop
            pair: east
            role: standby
            peerRole: active
            epoch: 1
            state: ok
            advice: ""
            syncedAt: "2027-01-02T09:15:00Z"
            lagSeconds: 21
            intervalSeconds: 30
            label: ""
            volumes: [db, log]
            points: [{name: mirror-20270102-091500-3fa2c81d77e0b4c9, taken: "2027-01-02T09:15:00Z"}]
            differingBytes: 0
      problems: [404]
    delete:
      operationId: deleteMirror
      summary: Delete a mirror; its volumes stay. Delete it at the active site first
      parameters:
        - name: force
          in: query
          description: "At a standby, even if the other site can't be reached"
          schema: {type: boolean, default: false}
        - name: deletePoints
          in: query
          description: "Delete its recovery points, instead of keeping them as snapshots"
          schema: {type: boolean, default: false}
      responses: {204: {description: Deleted}}
      problems: [404, 409]
  /v1/mirrors/{mirror}/properties:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    put:
      operationId: changeMirror
      summary: Change a mirror; its interval and volumes only at the active site
      requestBody: {record: MirrorChangeRequest, example: {intervalSeconds: 60}}
      responses: {200: {description: The mirror, record: MirrorView, example: *mirror}}
      problems: [404, 409, 422]
  /v1/mirrors/{mirror}/demote:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: demoteMirror
      summary: "Demote a mirror: close its volumes to hosts, and take the final recovery point"
      requestBody: {required: false, record: DemotionRequest, example: {force: false}}
      responses:
        200:
          description: The mirror
          record: MirrorView
          example:
            name: shop
            pair: west
            role: demoted
            peerRole: standby
            epoch: 1
            state: switching
            advice: ""
            syncedAt: "2027-01-02T09:15:00Z"
            lagSeconds: 21
            intervalSeconds: 30
            label: ""
            volumes: [db, log]
            points: [{name: mirror-20270102-091500-3fa2c81d77e0b4c9, taken: "2027-01-02T09:15:00Z"}]
            differingBytes: 0
            cause: switching
      problems: [404, 409]
  /v1/mirrors/{mirror}/promote:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: promoteMirror
      summary: "Promote a mirror: open its volumes here. Repeat after the problem mirror-catching-up"
      requestBody: {required: false, record: PromotionRequest, example: {force: false}}
      responses: {200: {description: The mirror, record: MirrorView, example: *mirror}}
      problems: [404, 409, 422]
  /v1/mirrors/{mirror}/adopt:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: adoptMirrorVolumes
      summary: "Adopt volumes into a mirror: those at the standby that have its volumes' names, after a snapshot"
      responses: {200: {description: The mirror, record: MirrorView, example: *mirror2}}
      problems: [404, 409]
  /v1/mirrors/{mirror}/sync:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: syncMirror
      summary: Sync a mirror now; the round has ended when syncedAt has passed the time of this request
      responses: {200: {description: The mirror, record: MirrorView, example: *mirror2}}
      problems: [404, 409]
  /v1/mirrors/{mirror}/verify:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: verifyMirror
      summary: "Verify a mirror: begin to compare both sites, at the standby"
      responses: {200: {description: The mirror, record: MirrorView, example: *mirror2}}
      problems: [404, 409]
  /v1/mirrors/{mirror}/test:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: testMirror
      summary: "Test a mirror: clone a recovery point at the standby"
      requestBody: {required: false, record: MirrorDrillRequest, example: {suffix: "-test"}}
      responses:
        201:
          description: The clones
          record: MirrorDrill
          example:
            mirror: shop
            point: {name: mirror-20270102-091500-3fa2c81d77e0b4c9, taken: "2027-01-02T09:15:00Z"}
            clones: [db-test, log-test]
      problems: [404, 409, 422]
  /v1/mirrors/{mirror}/release:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: releaseMirrorHolds
      summary: "Release what a mirror holds: volumes that have left open, and held points become snapshots"
      requestBody: {required: false, record: MirrorReleaseRequest, example: {volumes: [uploads]}}
      responses: {200: {description: The mirror, record: MirrorView, example: *mirror2}}
      problems: [404, 409]
  /v1/mirrors/{mirror}/prune:
    parameters: [{name: mirror, in: path, required: true, schema: {type: string}, example: shop}]
    post:
      operationId: pruneMirror
      summary: "Prune a mirror: delete its oldest recovery points at this site"
      requestBody:
        required: false
        record: MirrorPruneRequest
        example: {through: mirror-20270102-081500-3fa2c81d0b5e19a2}
      responses: {200: {description: The mirror, record: MirrorView, example: *mirror2}}
      problems: [404, 409]
