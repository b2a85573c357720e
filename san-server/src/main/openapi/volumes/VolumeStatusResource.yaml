tag: volumes
paths:
  /v1/volumes/{name}/name:
    parameters: [VolumeName]
    put:
      operationId: renameVolume
      summary: "Rename a volume; its target, its disk and its sessions stay"
      requestBody: {record: RenameRequest}
      responses: {200: {description: The volume as it is now, record: VolumeView}}
      problems: [404, 409, 422, 503]
  /v1/volumes/{name}/protection:
    parameters: [VolumeName]
    put:
      operationId: protectVolume
      summary: Protect a volume; deletion and rollback are refused
      responses: {200: {description: The volume as it is now, record: VolumeView}}
      problems: [404, 409, 503]
    delete:
      operationId: unprotectVolume
      summary: Lift a volume's protection
      responses: {200: {description: The volume as it is now, record: VolumeView}}
      problems: [404, 409, 503]
