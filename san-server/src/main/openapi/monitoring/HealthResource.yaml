tag: meta
paths:
  /health/live:
    get:
      operationId: getLiveness
      summary: Whether the process answers
      responses: {200: {description: It does, record: HealthView, example: {status: live}}}
  /health/ready:
    get:
      operationId: getReadiness
      summary: "Whether the server serves initiators and has current copies, so that another may be stopped"
      responses:
        200: {description: It is ready, record: HealthView, example: {status: ready, reasons: []}}
        503: {description: It isn't; the reasons say why, record: HealthView}
