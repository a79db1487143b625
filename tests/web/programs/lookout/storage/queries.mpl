##! Small helpers that several tables use.

# Parses the requested page size, which is capped at 100 rows.
pub fn page_size(asked :: String?) -> Int do
  case asked do
    None -> 25
    Some(text) -> do
      case String.to_int(text) do
        Some(n) when n > 0 -> Math.min(n, 100)
        _ -> 25
      end
    end
  end
end

pub fn first_row(rows :: List<Map<String, String>>, what :: String) -> Map<String, String> ! String do
  if List.length(rows) == 0 do
    Err(what)
  else
    Ok(List.head(rows))
  end
end

# Logs and drops the rows that could not be decoded into a struct.
pub fn keep_good(results, what :: String) do
  List.flat_map(results, fn result ->
    case result do
      Ok(value) -> [value]
      Err(reason) -> do
        IO.eprintln("[lookout] bad row in ${what}: ${reason}")
        []
      end
    end
  end)
end

pub fn write_audit(pool :: PoolHandle, actor_id :: String, action :: String, subject :: String) -> Int ! String do
  let sql = Orm.build_insert("audit_log", ["actor_id", "action", "subject"], [])
  Pool.execute(pool, sql, [actor_id, action, subject])
end
