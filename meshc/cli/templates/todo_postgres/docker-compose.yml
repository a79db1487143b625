# MESH=DIR docker compose up --build --scale app=3
# DIR is a checkout of Mesh for Python. See .env.example for the other required variables.
services:
  database:
    image: postgres:17
    environment:
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?}
      POSTGRES_DB: todos
    volumes: [data:/var/lib/postgresql/data]
    healthcheck:
      # The temporary server that initializes the database accepts no TCP connections.
      test: pg_isready -h 127.0.0.1 -U postgres
      interval: 2s
      start_period: 60s
  migrate:
    build: &build
      context: .
      additional_contexts: {mesh: "${MESH:?}"}
    command: meshc migrate /srv/app up
    environment: &environment
      DATABASE_URL: &database postgres://postgres:${POSTGRES_PASSWORD:?}@database/todos
    depends_on:
      database: {condition: service_healthy}
  app:
    build: *build
    environment:
      <<: *environment
      MESH_CLUSTER_COOKIE: ${MESH_CLUSTER_COOKIE:?}
      MESH_DISCOVERY_SEED: app
      MESH_STORE: *database
    ports: ["8080"]
    restart: on-failure
    # The default of 10 seconds would cut the graceful shutdown short.
    stop_grace_period: 50s
    depends_on:
      migrate: {condition: service_completed_successfully}
volumes: {data: {}}
