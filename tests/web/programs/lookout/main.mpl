##! Lookout, an error monitoring service.

from Config import Config, load_config
from Api.Router import build_router
from Jobs.Alerting import alert_job
from Jobs.Retention import retention_job, prepare_partitions
from Services.EventWriter import EventWriter, flush_ticker
from Services.Meter import Meter, meter_ticker
from Services.Registry import start_registry, current_writer, current_meter
from Stream.Rooms import serve_streams

# Supervises the periodic jobs. A crash in one job does not affect the others.
supervisor Periodic do
  strategy: one_for_one
  max_restarts: 10
  max_seconds: 60

  child alerts do
    start: fn -> spawn(alert_job, Env.get_int("ALERT_MS", 30000)) end
    restart: permanent
    shutdown: 2000
  end

  child retention do
    start: fn -> spawn(retention_job, Env.get_int("RETENTION_MS", 3600000)) end
    restart: permanent
    shutdown: 2000
  end
end

supervisor Tickers do
  strategy: one_for_all

  child flusher do
    start: fn -> spawn(flush_ticker, current_writer(), Env.get_int("FLUSH_MS", 500)) end
    restart: permanent
    shutdown: brutal_kill
  end

  child meter do
    start: fn -> spawn(meter_ticker, current_meter()) end
    restart: permanent
    shutdown: brutal_kill
  end
end

supervisor Root do
  strategy: one_for_one

  child periodic do
    start: fn -> spawn(Periodic) end
    restart: permanent
    shutdown: 5000
  end

  child tickers do
    start: fn -> spawn(Tickers) end
    restart: permanent
    shutdown: 5000
  end
end

fn start_services(config :: Config) -> Int ! String do
  let pool = Pool.open(config.database_url, 2, config.pool_size, 5000)?
  let _ = prepare_partitions(pool)?
  let writer = EventWriter.start(pool, config.batch_size)
  let meter = Meter.start(Env.get_int("EVENTS_PER_MINUTE", 100000))
  Ok(start_registry(pool, writer, meter))
end

fn serve(config :: Config) do
  spawn(Root)
  serve_streams(config.stream_port)
  println("[lookout] ready")
  HTTP.serve(build_router(), config.port)
end

fn main() do
  case load_config() do
    Err(reason) -> IO.eprintln("[lookout] #{reason}")
    Ok(config) -> do
      case start_services(config) do
        Err(reason) -> IO.eprintln("[lookout] cannot start: #{reason}")
        Ok(_) -> serve(config)
      end
    end
  end
end
