tag: cluster
paths:
  /v1/ensemble:
    get:
      operationId: getEnsemble
      summary: "The machines of the ZooKeeper that Sandrift runs, and their votes"
      responses:
        200:
          description: The ensemble
          record: EnsembleView
          example:
            managed: true
            spareVoters: 0
            summary: "Only a votes; for failover, add two more machines."
            machines:
              - name: a
                address: "192.0.2.11"
                zone: ""
                role: leader
                running: true
                witness: false
                hasServer: true
                leaving: false
                certificateEnd: "2027-11-21T09:00:00Z"
      problems: [503]
  /v1/ensemble/machines/{name}:
    delete:
      operationId: removeMachine
      summary: "Remove a witness, or a machine whose server never started"
      parameters: [{name: name, in: path, required: true, description: The machine, schema: {type: string}}]
      responses: {204: {description: "The machine gives up its vote, and then leaves"}}
      problems: [404, 409, 503]
