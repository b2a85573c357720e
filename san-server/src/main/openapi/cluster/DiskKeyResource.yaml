tag: disks
paths:
  /v1/disk-key:
    get:
      operationId: getDiskKey
      summary: "Whether the key of the encrypted disks was changed, and which disks may still accept an old one"
      responses:
        200:
          description: "The state, without any key"
          record: DiskKeyView
          example:
            state: rotating
            summary: disks of b may still accept an old key; run 'sandrift disk rotate-key' as root there
            startedAt: "2027-01-12T09:00:00Z"
            servers: [{name: a, rotated: true, oldKeyDisks: []}, {name: b, rotated: false, oldKeyDisks: [d1, d2]}]
      problems: [503]
