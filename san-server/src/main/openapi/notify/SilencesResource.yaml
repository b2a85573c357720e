tag: notifications
paths:
  /v1/notifications/silences:
    get:
      operationId: listSilences
      summary: List the silences that have not ended
      responses: {200: {description: the silences, record: SilenceList}}
    post:
      operationId: addSilence
      summary: Silence alerts; those still open at its end are sent then
      requestBody: {record: SilenceRequest}
      responses: {201: {description: the silence, record: SilenceView}}
  /v1/notifications/silences/{silence}:
    delete:
      operationId: removeSilence
      summary: End a silence
      responses: {204: {description: ended}}
