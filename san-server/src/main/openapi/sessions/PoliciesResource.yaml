tag: sessions
paths:
  /v1/policies:
    get:
      operationId: listPolicies
      summary: "The policy of each service class, the master, and the policies that there are"
      responses:
        200:
          description: The policies
          record: PolicyList
          example:
            policies:
              - serviceClass: default
                policy: adaptive
                link: auto
                volumes: 2
                parameters:
                  choices: "2"
                  enter: "1.15"
                  leave: "1.06"
                  idle: "0.3"
                  windows: "3"
                  noise: "1"
                  smoothing: "10"
                  low: "0.15"
                  high: "1.5"
                  high-enter: "1.5"
                  residence: "120"
                  settle: "4"
                  moves-per-second: "2"
                  move-share: "0.005"
                  horizon: "60"
                  cost: "0.2"
                  forwarding: "0.3"
                  locality: "0.5"
                  sibling: "0.5"
                  crowd: "0.1"
                  hold: "30"
            master: {server: server-1, epoch: 1}
            kinds:
              - {policy: round-robin, sentence: "Each server in turn, by id, whatever its load.", parameters: []}
              - policy: least-loaded
                sentence: The one with the lower predicted pressure of two that are drawn at random.
                parameters:
                  - {name: choices, default: "2", range: 1 to 64, sentence: How many servers are drawn and compared.}
  /v1/policies/{service}:
    get:
      operationId: getPolicy
      summary: The policy of one service class
      responses:
        200:
          description: The policy
          record: PolicyView
          example:
            serviceClass: default
            policy: adaptive
            link: auto
            volumes: 2
            parameters:
              choices: "2"
              enter: "1.15"
              leave: "1.06"
              idle: "0.3"
              windows: "3"
              noise: "1"
              smoothing: "10"
              low: "0.15"
              high: "1.5"
              high-enter: "1.5"
              residence: "120"
              settle: "4"
              moves-per-second: "2"
              move-share: "0.005"
              horizon: "60"
              cost: "0.2"
              forwarding: "0.3"
              locality: "0.5"
              sibling: "0.5"
              crowd: "0.1"
              hold: "30"
    put:
      operationId: setPolicy
      summary: "Set the policy of a service class: it holds at once, at all servers"
      requestBody: {record: PolicyRequest}
      responses: {200: {description: The policy, record: PolicyView}}
