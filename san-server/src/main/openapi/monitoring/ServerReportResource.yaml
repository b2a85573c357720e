tag: servers
paths:
  /v1/servers/{id}/usage:
    get:
      operationId: getServerUsage
      summary: "A running server's memory use, and the load of its machine"
      responses: {200: {description: The present figures, record: ServerUsageView}}
  /v1/servers/{id}/settings:
    get:
      operationId: getServerSettings
      summary: "A running server's settings in force, without secrets"
      responses: {200: {description: The values by key, record: ServerSettingsView}}
  /v1/servers/{id}/log:
    get:
      operationId: getServerLog
      summary: "The end of a running server's log, without secrets"
      responses: {200: {description: "The last 128 KiB, the oldest line first", record: ServerLogView}}
