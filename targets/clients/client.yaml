# Describes every client of this folder. Name another one after --.
command: node javascript/correct.mjs
env:
  ORDER: ${operation}
  STATE_DIR: ${state}
operation: { body: /reference }
key: { header: Idempotency-Key }
outcome: { exit: { 0: succeeded, 1: failed, 2: unknown } }
success: [201]
