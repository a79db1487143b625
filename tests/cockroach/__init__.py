"""Acceptance tests of the store on three CockroachDB servers: `./scripts/check cockroach`."""
