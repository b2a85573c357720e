tag: notifications
paths:
  /v1/notifications/channels:
    get:
      operationId: listChannels
      summary: "List the channels, and how their deliveries went"
      responses: {200: {description: the channels, record: ChannelList}}
    post:
      operationId: addChannel
      summary: Add a notification channel; its URL or password is never shown again
      requestBody: {record: ChannelRequest}
      responses: {201: {description: the channel, record: ChannelView}}
  /v1/notifications/channels/{channel}:
    delete:
      operationId: removeChannel
      summary: Remove a notification channel; its waiting messages are dropped
      responses: {204: {description: removed}}
  /v1/notifications/channels/{channel}/test:
    post:
      operationId: testChannel
      summary: "Test a notification channel; this server sends a message now, and answers 502 if that fails"
      responses: {200: {description: it was accepted, record: ChannelTestView}}
