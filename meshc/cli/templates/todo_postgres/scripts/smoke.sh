#!/bin/sh
# Smoke test for a running service. Usage: scripts/smoke.sh http://localhost:8080
set -eu
url=${1:-http://localhost:8080}
curl --fail --silent --show-error "$url/health"
curl --fail --silent --show-error "$url/todos" -d '{"title": "smoke"}'
curl --fail --silent --show-error "$url/todos"
