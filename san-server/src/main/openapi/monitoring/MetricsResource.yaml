tag: monitoring
paths:
  /metrics:
    get:
      operationId: getMetrics
      summary: The server's metrics in Prometheus' text format
      responses:
        200: {description: The metrics; docs/metrics.md lists them, content: {text/plain: {schema: {type: string}}}}
