tag: access
paths:
  /v1/volumes/{name}/attachments:
    parameters: [VolumeName]
    get:
      operationId: listAttachments
      summary: The hosts that the volume is attached to
      description: A host that came with a token sees its own attachment.
      responses:
        200:
          description: "The attachments, oldest first"
          record: AttachmentList
          example:
            volume: demo
            attachments:
              - volume: demo
                host: host1
                state: attached
                exclusive: true
                readOnly: false
                created: "2026-12-01T12:00:00Z"
                initiator: "iqn.2026-11.io.sandrift:attachment.5f0c9e2a7b3d4e61.rw.host1"
                target: "iqn.2026-11.io.sandrift:demo"
                lun: 0
                wwid: naa.60253441c0ffee00a1b2c3d4e5f60718
                multipath: false
                groupPortals: []
                portals: ["192.0.2.11:3260"]
                sessions: 0
      problems: [404]
  /v1/volumes/{name}/attachments/{host}:
    parameters: [VolumeName, {name: host, in: path, required: true, schema: {type: string}, example: host1}]
    put:
      operationId: attachVolume
      summary: Attach the volume to a host
      description: "A host may bring a token for the volume instead of a role, and its secret to repeat the request unchanged. A repeat gives the same answer. Another secret is refused while the host is active, and otherwise ends its old sessions. While a volume has attachments, no other initiator may log in. Conflicts are attached-elsewhere, attachment-differs, still-detaching and volume-in-use."
      requestBody: {record: AttachmentRequest, example: {exclusive: true}}
      responses:
        200:
          description: What the host logs in with
          record: AttachmentView
          example:
            volume: demo
            host: host1
            state: attached
            exclusive: true
            readOnly: false
            created: "2026-12-01T12:00:00Z"
            initiator: "iqn.2026-11.io.sandrift:attachment.5f0c9e2a7b3d4e61.rw.host1"
            target: "iqn.2026-11.io.sandrift:demo"
            lun: 0
            wwid: naa.60253441c0ffee00a1b2c3d4e5f60718
            multipath: false
            groupPortals: []
            portals: ["192.0.2.11:3260"]
      problems: [404, 409, 422]
    delete:
      operationId: detachVolume
      summary: "Detach a host, and fence it"
      description: "After 503 the attachment stays, in the state detaching; repeat the request. A host that came with a token may end its own."
      parameters:
        - name: initiator
          in: query
          description: "Ends only the attachment with this initiator name, so that a delayed request can't end a later one."
          schema: {type: string}
      responses: {204: {description: "No write of the host can land any more, or it had no attachment"}}
      problems: [404, 503]
