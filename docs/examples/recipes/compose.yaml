# PostgreSQL and two workers. Start it in a folder with restate-preflight.config.yaml and a file .env that sets
# POSTGRES_PASSWORD and RESTATE_PREFLIGHT_TOKEN. The dashboard is at http://127.0.0.1:9122 and at http://127.0.0.1:9123.
x-worker: &worker
  image: registry.example/restate-preflight:0.3.0
  command: [serve, --config, /config/restate-preflight.config.yaml, --listen, '0.0.0.0:9122']
  # Also for the variables that the configuration uses, such as the URL of a webhook.
  env_file: .env
  environment:
    RESTATE_PREFLIGHT_HISTORY: postgres://preflight@postgres/preflight
    PGPASSWORD: ${POSTGRES_PASSWORD:?set it in .env}
  volumes:
    - .:/config:ro
  read_only: true
  restart: unless-stopped
  depends_on:
    postgres:
      condition: service_healthy

services:
  postgres:
    image: postgres:17
    environment:
      POSTGRES_USER: preflight
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set it in .env}
    volumes:
      - history:/var/lib/postgresql/data
    healthcheck:
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, preflight]
      interval: 2s
      retries: 30
    restart: unless-stopped

  worker-1:
    <<: *worker
    ports: ['127.0.0.1:9122:9122']

  worker-2:
    <<: *worker
    ports: ['127.0.0.1:9123:9122']

volumes:
  history:
