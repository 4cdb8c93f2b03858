# yaml-language-server: $schema=../../../harness/target.schema.json
name: consumer-without-inbox
start:
  directory: ../../examples/jobs/kafka
  install: >-
    (test -d node_modules || npm install --no-package-lock) &&
    (test -d target/dependency || mvn -q -B dependency:copy-dependencies)
  migrate: node main.mjs migrate
  command: exec node main.mjs api
  beside:
    broker: exec sh broker.sh ${files}/kafka.properties
    relay: exec node main.mjs relay
    consumer: exec node ../../../zoo/consumer-without-inbox/consumer.mjs
  seed: node main.mjs wait
  env: { PORT: "${port}", DATABASE_URL: "${postgres}", KAFKA_BROKER: "127.0.0.1:${sharedPort.kafka}" }
  files:
    kafka.properties: |
      process.roles=broker,controller
      node.id=1
      listeners=PLAINTEXT://127.0.0.1:${sharedPort.kafka},CONTROLLER://127.0.0.1:${sharedPort.controller}
      controller.listener.names=CONTROLLER
      controller.quorum.voters=1@127.0.0.1:${sharedPort.controller}
      log.dirs=${scratch}/kafka
      log.cleaner.dedupe.buffer.size=2097152
      offsets.topic.num.partitions=1
      offsets.topic.replication.factor=1
      group.initial.rebalance.delay.ms=0
      group.min.session.timeout.ms=1000
  ready: GET /health
  sandbox: true
work: { comesBackMs: 5000, several: [relay, consumer] } # sessionTimeout, and then a rebalance
callers:
  alice: { headers: { authorization: Bearer alice-token } }
  bob: { headers: { authorization: Bearer bob-token } }
operations:
  create-order:
    request: { method: POST, path: /orders, body: { amount: 1999, reference: "${operation}" } }
    success: [201]
    outcome: { /amount: 2999 }
    invalid: { amount: -1 }
contract: { extends: neutral, leaseMs: 2000 } # idle_in_transaction_session_timeout
tables: { undecided: inconclusive }
