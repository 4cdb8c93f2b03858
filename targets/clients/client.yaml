# Describes every client in this folder. To test another client, give its command after --.
command: node javascript/correct.mjs
env:
  ORDER: ${operation}
  STATE_DIR: ${state}
operation: { body: /reference }
key: { header: Idempotency-Key }
outcome: { exit: { 0: succeeded, 1: failed, 2: unknown } }
success: [201]
