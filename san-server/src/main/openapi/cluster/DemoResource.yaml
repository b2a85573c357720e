tag: demo
paths:
  /v1/demo:
    get:
      operationId: getDemo
      summary: "The scenes that this demo offers, and the steps of the last one"
      responses: {200: {description: For the dashboard, record: DemoView}}
    post:
      operationId: playScene
      summary: Play a scene of the demo
      requestBody: {record: DemoRequest, example: {scene: story}}
      responses: {204: {description: The demo begins it in a moment}}
