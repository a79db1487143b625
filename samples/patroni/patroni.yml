scope: mesh

bootstrap:
  dcs:
    # A silent primary is replaced after `ttl` seconds. Patroni accepts no less than 20, and
    # requires loop_wait + 2 * retry_timeout <= ttl.
    ttl: 20
    loop_wait: 1
    retry_timeout: 5
    # Fail over when PostgreSQL crashes, instead of waiting for its recovery.
    primary_start_timeout: 0
    # Keep the primary during an outage of etcd, as long as it reaches both replicas.
    failsafe_mode: true
    # Acknowledge no commit that only one server has.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      parameters:
        # Replace a silent synchronous replica after this time.
        wal_sender_timeout: 10s
      pg_hba:
        - host all all samenet scram-sha-256
        - host replication replicator samenet scram-sha-256
  initdb:
    - encoding: UTF8
    - data-checksums

postgresql:
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
  basebackup:
    - checkpoint: fast

# Reset the primary's machine if its Patroni hangs or dies, before another server is promoted.
watchdog:
  mode: required
