tag: meta
paths:
  /v1:
    get:
      operationId: getLinks
      summary: What there is
      responses: {200: {description: Links by name}}
  /v1/openapi.json:
    get:
      operationId: getOpenApi
      summary: This description
      responses: {200: {description: OpenAPI 3.1}}
  /health:
    get:
      operationId: getHealth
      summary: Whether the server answers
      responses: {200: {description: It does, record: HealthView}}
