# Alert rules for Mesh. Adjust the thresholds, and delete the rules for features that you do not use.
groups:
  - name: mesh
    rules:
      - alert: NodeDown
        expr: up{job="mesh"} == 0
        for: 1m
        annotations: {summary: "{{ $labels.instance }} does not respond."}
      - alert: NodeNotReady
        expr: mesh_ready == 0
        for: 2m
        annotations: {summary: "{{ $labels.instance }} is not ready."}
      - alert: ClusterPartitioned
        expr: mesh_cluster_peers < scalar(count(mesh_cluster_peers{job="mesh"})) - 1
        for: 2m
        annotations: {summary: "{{ $labels.instance }} lacks a running peer."}
      - alert: FrequentCrashes
        expr: rate(mesh_crashes_total[5m]) > 0.1
        for: 5m
        annotations: {summary: "{{ $labels.definition }} keeps crashing."}
      - alert: MailboxGrowing
        expr: mesh_mailbox_longest > 1000 and deriv(mesh_mailbox_longest[5m]) > 0
        for: 5m
        annotations: {summary: "{{ $labels.definition }} cannot keep up."}
      - alert: SchedulerLagging
        expr: histogram_quantile(0.99, rate(mesh_scheduler_lag_seconds_bucket[5m])) > 0.1
        for: 10m
        annotations: {summary: "Processes on {{ $labels.instance }} wait for the CPU."}
      - alert: ServerErrors
        expr: >
          sum(rate(http_server_request_duration_seconds_count
            {http_response_status_code=~"5.."}[5m]))
          / sum(rate(http_server_request_duration_seconds_count[5m])) > 0.05
        for: 5m
        annotations: {summary: "More than 5 % of the HTTP requests fail."}
      - alert: PoolExhausted
        expr: increase(db_client_connection_timeouts_total[5m]) > 0
        annotations: {summary: "Queries time out while they wait for a connection."}
      - alert: ShardingStalled
        expr: mesh_sharded_awaited == 1
        for: 2m
        annotations: {summary: "Keys cannot move because of {{ $labels.peer }}."}
      - alert: ShardedRequestsWaiting
        expr: mesh_sharded_waiting_requests > 0
        for: 2m
        annotations: {summary: "Requests for {{ $labels.definition }} wait for a move."}
      - alert: ShardedKeysBlocked
        expr: mesh_sharded_blocked_keys > 0
        annotations: {summary: "Return to the previous build, or add `upgrade` to {{ $labels.definition }}."}
      - alert: ShardedStatesLost
        expr: increase(mesh_sharded_lost_states_total[10m]) > 0
        annotations: {summary: "Keys of {{ $labels.definition }} have lost their state."}
      - alert: EntityCommitsSlow
        expr: >
          histogram_quantile(0.99, rate(mesh_entity_commit_duration_seconds_bucket[5m]))
          > 0.5
        for: 5m
        annotations: {summary: "The store is slow for {{ $labels.instance }}."}
      - alert: StoreUnavailable
        expr: mesh_store_last_commit_age_seconds > 15
        annotations: {summary: "{{ $labels.instance }} cannot commit to the store."}
      - alert: StoreErrors
        expr: sum without (operation) (increase(mesh_store_errors_total[2m])) > 0
        for: 5m
        annotations: {summary: "Store operations keep failing on {{ $labels.instance }}."}
      - alert: StoreClockOffset
        expr: abs(mesh_store_clock_offset_seconds) > 5
        for: 5m
        annotations: {summary: "The clock of {{ $labels.instance }} is wrong."}
      - alert: StoreSnapshotOld
        expr: max by (job) (mesh_store_oldest_snapshot_age_seconds) > 300
        annotations: {summary: "A long transaction prevents the vacuum of the store."}
      - alert: EntityNodeUnreachable
        expr: mesh_entity_node_unreachable == 1
        for: 1m
        annotations: {summary: "The other nodes cannot reach {{ $labels.instance }}."}
      - alert: EntityBacklogOld
        expr: max by (job, entity) (mesh_entity_backlog_age_seconds) > 60
        for: 5m
        annotations: {summary: "Messages of {{ $labels.entity }} wait for over a minute."}
      - alert: EntityMessagesFailing
        expr: >
          sum by (job, entity) (mesh_entity_failing_messages) > 0
          or sum by (job, entity) (increase(mesh_entity_failed_messages_total[10m])) > 0
        annotations: {summary: "Casts or timers of {{ $labels.entity }} fail."}
      - alert: EntityMessagesSetAside
        expr: sum by (job, entity) (mesh_entity_set_aside_messages) > 0
        annotations: {summary: "Messages of {{ $labels.entity }} wait for an operator."}
      - alert: EntityTurnsTimingOut
        expr: sum by (job, entity) (increase(mesh_entity_turn_timeouts_total[10m])) > 0
        annotations: {summary: "Turns of {{ $labels.entity }} time out."}
      - alert: WorkflowRunsBlocked
        expr: sum by (job, workflow) (mesh_workflow_unfinished_runs{state="blocked"}) > 0
        annotations: {summary: "Runs of {{ $labels.workflow }} wait for an operator."}
      - alert: WorkflowRunsFailing
        expr: >
          sum by (job, workflow) (rate(mesh_workflow_runs_total{event="failed"}[15m]))
          / sum by (job, workflow)
            (rate(mesh_workflow_runs_total{event="completed"}[15m])) > 0.5
        for: 15m
        annotations: {summary: "Most runs of {{ $labels.workflow }} return Err."}
      - alert: WorkflowQueueOld
        expr: max by (job, workflow) (mesh_workflow_queue_age_seconds) > 300
        for: 5m
        annotations: {summary: "Runs of {{ $labels.workflow }} are queued for 5 minutes."}
      - alert: WorkflowStepsFailing
        expr: >
          sum by (job, step)
            (rate(mesh_workflow_steps_total{outcome=~"retry|crashed|timeout"}[5m]))
          / sum by (job, step) (rate(mesh_workflow_steps_total[5m])) > 0.5
        for: 10m
        annotations: {summary: "Most attempts of {{ $labels.step }} fail."}
      - alert: WorkflowMismatches
        expr: sum by (job, workflow) (increase(mesh_workflow_mismatches_total[10m])) > 0
        annotations: {summary: "A build cannot replay runs of {{ $labels.workflow }}."}
      - alert: MemoryGrowing
        expr: deriv(process_resident_memory_bytes{job="mesh"}[1h]) * 3600 > 100e6
        for: 2h
        annotations: {summary: "{{ $labels.instance }} grows by 100 MB an hour."}
