tag: audit
paths:
  /v1/audit/status:
    get:
      operationId: getAuditStatus
      summary: Show how far each running server has copied and forwarded its audit log
      responses: {200: {description: the progress of each server, record: AuditStatusView}}
  /v1/audit/copy:
    put:
      operationId: setAuditCopy
      summary: Turn the second copy of the audit log on or off
      requestBody: {record: AuditCopyRequest}
      responses: {200: {description: the setting, record: AuditCopySettingView}}
      problems: [409]
