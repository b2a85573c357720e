tag: balance
paths:
  /v1/balance:
    get:
      operationId: getBalance
      summary: "Slow parts, moving data, and the planner's decisions"
      responses:
        200:
          description: What the planner sees and does
          record: BalanceView
          example: &balance
            mode: full
            master: a
            obstacle: ""
            disks:
              - server: a
                name: d1
                diskClass: ssd
                capacityBytes: 1920383410176
                usedBytes: 787357198172
                busy: 0.31
                waitMillis: 0.4
                heat: 2100
            slow: []
            moves: []
            limits: []
            decisions: []
    put:
      operationId: setBalanceMode
      summary: Set how much the planner may do
      requestBody: {record: BalanceRequest, example: {mode: full}}
      responses: {200: {description: What the planner sees and does, record: BalanceView, example: *balance}}
