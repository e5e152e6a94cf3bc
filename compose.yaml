# A first try: MongoDB into PostgreSQL and NATS. Start it with `docker compose up`; docs/getting-started/install.md has the next steps.
# The servers have no passwords, so only the web page has a port, and only for this machine.
name: millrace

x-millrace: &millrace
  build: {context: ., dockerfile: package/Dockerfile}
  volumes: ["./package/compose/millrace.yaml:/etc/millrace/millrace.yaml:ro,z"]

services:
  mongo:
    image: mongo:8.0
    # With its allocator's per-CPU caches, MongoDB 8 refuses some kernels from Linux 6.19 on (SERVER-121912). This turns them off.
    environment: {GLIBC_TUNABLES: glibc.pthread.rseq=1}
    command: [--replSet, rs0, --bind_ip_all, --quiet]
    healthcheck:
      test: [CMD, mongosh, --quiet, --eval, "db.runCommand({ping: 1})"]
      interval: 5s
      start_period: 2m

  postgres:
    image: postgres:18
    environment: {POSTGRES_DB: shop, POSTGRES_HOST_AUTH_METHOD: trust}
    healthcheck:
      # While the image creates the database, a temporary server answers on the socket only.
      test: [CMD, pg_isready, --host=127.0.0.1, --username=postgres]
      interval: 5s
      start_period: 2m

  nats:
    image: nats:2
    command: [--jetstream]

  # Change streams need a replica set. This initiates it at the first start.
  check:
    <<: *millrace
    command: [check, --initiate, /etc/millrace/millrace.yaml]
    depends_on:
      mongo: {condition: service_healthy}
      postgres: {condition: service_healthy}
      nats: {condition: service_started}

  millrace:
    <<: *millrace
    ports: ["127.0.0.1:3000:3000"]
    mem_limit: 1g
    stop_grace_period: 30s
    depends_on:
      check: {condition: service_completed_successfully}
