tag: cluster
paths:
  /v1/cluster/recovery:
    get:
      operationId: previewCatalogRecovery
      summary: What a recovery of the catalog would do; changes nothing
      parameters:
        - name: isOff
          in: query
          description: "Servers that are off for good, separated by commas"
          schema: {type: string}
      responses:
        200:
          description: What would be done
          record: CatalogRecoveryView
          example: &catalogRecovery
            catalog: outdated
            reason: "ZooKeeper is empty, says server server-1"
            mayLoseData: false
            servers: [{id: server-1, state: answers}]
            volumes: [{name: db, state: decided}]
      problems: [422, 503]
    post:
      operationId: recoverCatalog
      summary: "Recover the cluster: rebuild the catalog from the servers' disks, or stop waiting for servers that are off"
      description: "After a rebuild all servers restart by themselves. With a current catalog, nothing is done."
      requestBody: {record: CatalogRecoveryRequest, example: {}}
      responses: {200: {description: What was done, record: CatalogRecoveryView, example: *catalogRecovery}}
      problems: [409, 422, 503]
