tag: sso
paths:
  /v1/login/flows:
    get:
      operationId: getLoginFlows
      summary: The ways to sign in that this cluster offers
      responses:
        200:
          description: All are false while single sign-on is off
          record: LoginFlowsView
          example: {browser: true, device: false, loopback: true}
      problems: [429]
  /v1/login/browser:
    post:
      operationId: beginBrowserLogin
      summary: Begin a sign-in in a browser
      requestBody: {record: BrowserLoginRequest, example: {redirect: "https://192.0.2.100:8480/"}}
      responses: {200: {description: The provider's page to go to, record: BrowserLoginView}}
      problems: [403, 409, 429, 502]
  /v1/login/browser/token:
    post:
      operationId: finishBrowserLogin
      summary: "Finish a sign-in in a browser, with what the provider has sent back"
      requestBody: {record: BrowserTokenRequest, example: {ticket: q2Vd..., state: af0i..., code: Splx...}}
      responses: {200: {description: "The token, which is never shown again", record: LoginResultView}}
      problems: [403, 409, 429, 502]
  /v1/login/device:
    post:
      operationId: beginDeviceLogin
      summary: Begin a sign-in with the device flow
      responses: {200: {description: The code for the person to enter, record: DeviceLoginView}}
      problems: [403, 409, 429, 502]
  /v1/login/device/token:
    post:
      operationId: pollDeviceLogin
      summary: Ask for the result of the device flow
      requestBody: {record: DeviceTokenRequest, example: {ticket: q2Vd...}}
      responses: {200: {description: It has no token while the provider waits for the person, record: LoginResultView}}
      problems: [403, 409, 429, 502]
  /v1/logout:
    post:
      operationId: logOut
      summary: Sign out; the caller's token stops working
      responses: {204: {description: Done}}
      problems: [409]
