tag: users
paths:
  /v1/quota:
    get:
      operationId: getQuota
      summary: "The cluster's id and free space, and the caller's quota"
      parameters: [{name: classes, in: query, schema: {type: boolean}, description: Adds freeBytesByClass}]
      responses:
        200:
          description: The last three fields are present for a user who is bound to a prefix
          record: QuotaView
          example:
            freeBytes: 2199023255552
            clusterId: 0b6c1f0e-52d1-4b6f-9a57-3f1f6f1d2c44
            prefix: k8s-
            quotaBytes: 1099511627776
            usedBytes: 10737418240
