##! Configuration from environment variables.

pub struct Config do
  database_url :: String
  port :: Int
  stream_port :: Int
  pool_size :: Int
  batch_size :: Int
  flush_ms :: Int
  alert_ms :: Int
  retention_ms :: Int
end

pub fn load_config() -> Config ! String do
  let url = Env.get("DATABASE_URL", "")
  if String.length(url) == 0 do
    Err("DATABASE_URL is not set")
  else
    Ok(Config {
      database_url: url,
      port: Env.get_int("PORT", 8080),
      stream_port: Env.get_int("STREAM_PORT", 8081),
      pool_size: Env.get_int("POOL_SIZE", 10),
      batch_size: Env.get_int("BATCH_SIZE", 100),
      flush_ms: Env.get_int("FLUSH_MS", 500),
      alert_ms: Env.get_int("ALERT_MS", 30000),
      retention_ms: Env.get_int("RETENTION_MS", 3600000)
    })
  end
end
