tag: monitoring
paths:
  /v1/events:
    get:
      operationId: streamEvents
      summary: "The system's load each second, as server-sent events"
      description: "Events named 'load', whose data is what GET /v1/load answers."
      parameters:
        - name: changes
          in: query
          description: "Also events named 'changes': one at first, then at most one a second when something has changed through any server. The data is an object with a stamp for each of volumes, maps, snapshots, schedules, access, sessions, servers, policies, limits, alerts and plans. Fetch again what has another stamp than in the event before, and everything after connecting"
          schema: {type: boolean, default: false}
      responses:
        200:
          description: A stream that goes on until either side ends it
          content: {text/event-stream: {schema: {type: string}}}
