tag: volumes
paths:
  /v1/volumes/{name}/import:
    parameters: [VolumeName]
    get:
      operationId: getImport
      summary: Whether an import has written the volume in part
      responses:
        200:
          description: The mark
          record: ImportView
          example: &import
            incomplete: true
            id: 0f8e2c1a-57b3-4d49-9a60-4c1d7e52b8f3
            source: /backup/db.img
            began: "2026-12-21T02:00:00Z"
            initiator: "iqn.2026-11.io.sandrift:client"
      problems: [404]
    put:
      operationId: beginImport
      summary: "Begin an import: mark the volume as incomplete and close it to hosts, before an import writes"
      description: "Refused if the volume is protected or attached, or has a session other than the importer's."
      requestBody:
        record: ImportRequest
        example: {source: /backup/db.img, initiator: "iqn.2026-11.io.sandrift:client"}
      responses: {200: {description: The mark, record: ImportView, example: *import}}
      problems: [404, 409, 422]
    delete:
      operationId: endImport
      summary: "End an import: hosts may log in again"
      parameters:
        - name: id
          in: query
          description: Of the mark; refused if another import has replaced it
          schema: {type: string}
      responses: {204: {description: The volume has no mark}}
      problems: [404, 409]
  /v1/volumes/{name}/import/initiator:
    parameters: [VolumeName]
    put:
      operationId: setImportInitiator
      summary: Let another initiator go on with the import
      requestBody: {record: ImportInitiatorRequest, example: {initiator: "iqn.2026-11.io.sandrift:client"}}
      responses: {200: {description: The mark, record: ImportView, example: *import}}
      problems: [404, 409, 422]
