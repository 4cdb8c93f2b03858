# The Matrix homeserver, as one process on SQLite. The key is the transaction id in the path.
name: synapse
versions: { matrix-synapse: "1.163.2" }
start:
  install: cmp -s requirements.txt .venv/installed || (python3 -m venv .venv && .venv/bin/pip install -q -r requirements.txt && cp requirements.txt .venv/installed)
  files: { homeserver.yaml: { template: homeserver.template } }
  migrate:
    command: |
      .venv/bin/synapse_homeserver -c ${files}/homeserver.yaml --generate-keys &&
      .venv/bin/update_synapse_database --database-config ${files}/homeserver.yaml --run-background-updates
    inputs: [requirements.txt]
  prepareMs: 900000
  command: exec .venv/bin/synapse_homeserver -c ${files}/homeserver.yaml
  seed: .venv/bin/register_new_matrix_user -c ${files}/homeserver.yaml -u alice -p alice-password --no-admin
  replicas: 1 # SQLite allows no workers
  ready: GET /health
  readyMs: 120000
callers:
  alice:
    login:
      request: # a transaction id belongs to the device
        path: /_matrix/client/v3/login
        body: { type: m.login.password, user: alice, password: alice-password, device_id: phone }
    setup:
      room: { request: { path: /_matrix/client/v3/createRoom, body: {} }, value: /room_id }
operations:
  send-message:
    request:
      method: PUT
      path: "/_matrix/client/v3/rooms/${room}/send/m.room.message/${key}"
      body: { msgtype: m.text, body: "${operation}" }
    success: [200]
    answer: { id: /event_id }
contract: { extends: neutral, key: { placement: { path: "${key}" } }, fingerprint: none, replay: { body: verbatim } }
effects:
  sql: select event_id as id, json ->> '$.content.body' as operation from event_json where json ->> 'type' = 'm.room.message'
  on: "sqlite://${scratch}/homeserver.db"
