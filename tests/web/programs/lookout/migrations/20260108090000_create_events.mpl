# Events are partitioned by day, so old events can be deleted by dropping a table.
pub fn up(pool :: PoolHandle) -> Int ! String do
  let _ = Pg.create_range_partitioned_table(
    pool,
    "events",
    [
      "id:UUID:NOT NULL",
      "project_id:UUID:NOT NULL",
      "issue_id:UUID:NOT NULL",
      "level:TEXT:NOT NULL",
      "message:TEXT:NOT NULL",
      "environment:TEXT:NOT NULL",
      "release:TEXT:NOT NULL",
      "frames:JSONB:NOT NULL DEFAULT '[]'::jsonb",
      "tags:JSONB:NOT NULL DEFAULT '{}'::jsonb",
      "received_at:TIMESTAMPTZ:NOT NULL DEFAULT now()",
      "PRIMARY KEY (received_at, id)"
    ],
    "received_at"
  )?
  let _ = Pg.create_gin_index(pool, "events", "events_tags_index", "tags", "jsonb_path_ops")?
  Migration.create_index(pool, "events", ["issue_id", "received_at:DESC"], "")
end

pub fn down(pool :: PoolHandle) -> Int ! String do
  Migration.drop_table(pool, "events")
end
