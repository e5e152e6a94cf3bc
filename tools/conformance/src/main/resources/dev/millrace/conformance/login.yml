# A write can fail before it is sent, because its connection breaks during the login.

description: Login

schemaVersion: "1.3"

runOnRequirements:
  - {minServerVersion: "4.4", topologies: [replicaset], auth: true}

createEntities:
  # Another client sets the fail point, so that the clerk has no connection before its write.
  - client: {id: setup}
  - client:
      id: clerk
      uriOptions: {appName: millrace clerk}
      observeEvents: [connectionCheckOutStartedEvent]
  - database: {id: store, client: clerk, databaseName: millrace_conformance}
  - collection: {id: goods, database: store, collectionName: goods}

initialData:
  - {databaseName: millrace_conformance, collectionName: goods, documents: [{_id: nuts, n: 12}]}

tests:
  - description: "updateOne: the connection breaks during the login"
    operations:
      - name: failPoint
        object: testRunner
        arguments:
          client: setup
          failPoint:
            configureFailPoint: failCommand
            mode: {times: 1}
            data: {failCommands: [saslContinue], appName: millrace clerk, closeConnection: true}
      - name: updateOne
        object: goods
        arguments:
          filter: {_id: nuts}
          update: {$inc: {n: -5}}
    expectEvents:
      - client: clerk
        eventType: cmap
        events: [{connectionCheckOutStartedEvent: {}}, {connectionCheckOutStartedEvent: {}}]
    outcome:
      - {databaseName: millrace_conformance, collectionName: goods, documents: [{_id: nuts, n: 7}]}
