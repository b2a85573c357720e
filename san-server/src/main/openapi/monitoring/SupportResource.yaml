tag: monitoring
paths:
  /v1/support-bundle:
    get:
      operationId: getSupportBundle
      summary: "Status, settings, versions, logs, threads and events of all servers, without secrets or volume data"
      responses:
        200:
          description: a ZIP file; its manifest.json names what is missing
          content: {application/zip: {schema: {type: string, format: binary}}}
