openapi: "3.1.0"
info:
  title: Sandrift admin API
  version: "1"
  description: Volumes and servers of a Sandrift storage area network. Errors are application/problem+json with a detail that says what to do.
tags:
  - name: volumes
    description: Volumes and clones
  - name: snapshots
    description: Snapshots and their schedules
  - name: access
    description: Who may log in to a volume
  - name: limits
    description: Limits of IOPS and throughput
  - name: trash
    description: Deleted volumes
  - name: backups
    description: Backups and their targets
  - name: mirrors
    description: Mirrors and paired sites
  - name: sessions
    description: "iSCSI sessions, and the policies that distribute them"
  - name: cluster
    description: "The cluster's health, zones and ZooKeeper"
  - name: servers
    description: Servers
  - name: disks
    description: Disks and scrubs
  - name: balance
    description: "The planner, which moves data by itself"
  - name: repartition
    description: Plans that move partitions
  - name: operations
    description: Work that continues after its request
  - name: monitoring
    description: "Load, capacity, alerts and metrics"
  - name: notifications
    description: Channels and silences
  - name: audit
    description: The audit log
  - name: users
    description: Users of this API
  - name: sso
    description: Single sign-on
  - name: meta
    description: "Probes, and the API's description"
  - name: demo
    description: Only at the servers of the demo
paths: {}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: From 'sandrift user create'. The demo asks for none}
  parameters:
    after:
      name: after
      in: query
      description: "Begin behind this key: the next of the part before"
      schema: {type: string}
    limit:
      name: limit
      in: query
      description: Most elements of the answer
      schema: {type: integer, minimum: 1, maximum: 5000, default: 1000}
    offset:
      name: offset
      in: query
      description: "How many elements to skip. To read a whole list use 'after', which is cheaper and skips nothing when elements come and go"
      schema: {type: integer, minimum: 0, default: 0}
    names:
      name: names
      in: query
      description: The most names in each list of volumes; all unless given. The counts stay complete
      schema: {type: integer, minimum: 0, maximum: 5000}
    PlanId: {name: id, in: path, required: true, schema: {type: integer, format: int64}}
    UserName: {name: user, in: path, required: true, schema: {type: string}, example: ann}
    SnapshotName: {name: snapshot, in: path, required: true, schema: {$ref: "#/components/schemas/SnapshotName"}}
    sizes:
      name: sizes
      in: query
      description: "Whether to count what snapshots take, for which the servers walk their indexes"
      schema: {type: boolean, default: true}
    cutOff:
      name: force
      in: query
      description: "Even while sessions have it mounted: cut them off"
      schema: {type: boolean, default: false}
    VolumeName: {name: name, in: path, required: true, schema: {$ref: "#/components/schemas/VolumeName"}}
    label:
      name: label
      in: query
      description: "Only with these labels. Commas separate conditions, and all must hold: KEY=VALUE, KEY!=VALUE, KEY or !KEY"
      schema: {type: string}
  responses:
    Problem:
      description: "Why not, and what to do"
      content: {application/problem+json: {schema: {$ref: "#/components/schemas/Problem"}}}
  schemas:
    VolumeName:
      type: string
      pattern: "^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?(~[0-9a-f]{8})?$"
      example: scratch-1
      description: Only deleted volumes have the suffix with a tilde
    SnapshotName:
      type: string
      pattern: "^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?(~[0-9a-f]{8})?:[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$"
      example: "db:monday"
    RoleName: {type: string, enum: [viewer, operator, admin]}
    TokenLifetime: {type: integer, description: For how many seconds the token works; 0 means for ever}
    Labels:
      type: object
      description: "At most 2048 bytes as JSON. A key is 1 to 128 letters, digits and inner . _ / -"
      additionalProperties: {type: string, pattern: "^[A-Za-z0-9._/:@+-]{0,255}$"}
      example: {tier: gold}
    LabelChanges:
      type: object
      description: "A string sets a label, null removes it, and other labels stay"
      additionalProperties: {type: [string, "null"]}
      example: {tier: gold, trial: null}
    Cause: {type: string, enum: [limit, host, neighbour, rebuild, disk, network, processor, none]}
    VolumeRequest: {anyOf: [{required: [sizeBytes]}, {required: [from]}]}
    VolumeChangeRequest: {minProperties: 1}
