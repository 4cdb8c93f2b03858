# A usual development stack. Nothing in it is written for Idemproof.
x-orders: &orders
  build:
    context: .
    network: ${BUILD_NETWORK:-default}
    args: { NODE_IMAGE: "${NODE_IMAGE:-node:22-alpine}" }
  env_file: orders.env

services:
  api:
    <<: *orders
    container_name: orders-api
    ports: ["${API_PORT:-3000}:3000"]
    restart: unless-stopped
    depends_on:
      migrate: { condition: service_completed_successfully }
      cache: { condition: service_started }
    healthcheck: { test: "wget -qO- http://127.0.0.1:3000/health", interval: 10s }

  worker:
    <<: *orders
    command: node worker.mjs
    restart: unless-stopped
    depends_on:
      migrate: { condition: service_completed_successfully }

  migrate:
    <<: *orders
    command: node migrate.mjs
    depends_on:
      db: { condition: service_healthy }

  db:
    image: ${POSTGRES_IMAGE:-postgres:17-alpine}
    container_name: orders-db
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: local-password, POSTGRES_DB: shop }
    ports: ["${DB_PORT:-5432}:5432"]
    volumes: ["data:/var/lib/postgresql/data"]
    healthcheck: { test: "pg_isready -h 127.0.0.1 -U shop", interval: 2s, retries: 30 }

  cache:
    image: ${REDIS_IMAGE:-redis:7-alpine}
    command: redis-server --requirepass local-password

volumes:
  data:
