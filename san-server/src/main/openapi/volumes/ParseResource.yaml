tag: meta
paths:
  /v1/parse/{kind}:
    get:
      operationId: parseValue
      summary: Read a typed value as the commands do
      parameters:
        - name: kind
          in: path
          required: true
          schema: {type: string, enum: [size, new-size, rate, count, duration, interval]}
        - name: text
          in: query
          required: true
          description: "Such as 10GiB, +5G, 100MiB/s, 5k or daily"
          schema: {type: string}
      responses: {200: {description: What it means, record: ParsedView, example: {value: 86400, name: 1d}}}
      problems: [422]
