##! Buffers events and inserts each batch with one statement.

from Types.Issue import NewEvent
from Storage.Events import insert_events

struct WriterState do
  pool :: PoolHandle
  batch_size :: Int
  waiting :: List<NewEvent>
  written :: Int
  failures :: Int
end

pub struct WriterStats do
  waiting :: Int
  written :: Int
  failures :: Int
end deriving(Json)

fn flush(state :: WriterState) -> WriterState do
  if List.length(state.waiting) == 0 do
    state
  else
    case insert_events(state.pool, state.waiting) do
      Ok(count) -> %{state | waiting: [], written: state.written + count}
      Err(reason) -> do
        IO.eprintln("[lookout] events are kept for another time: #{reason}")
        %{state | failures: state.failures + 1}
      end
    end
  end
end

service EventWriter do
  fn init(pool :: PoolHandle, batch_size :: Int) -> WriterState do
    WriterState {
      pool: pool,
      batch_size: batch_size,
      waiting: [],
      written: 0,
      failures: 0
    }
  end

  cast Store(event :: NewEvent) do |state|
    let next = %{state | waiting: List.append(state.waiting, event)}
    if List.length(next.waiting) >= next.batch_size do
      flush(next)
    else
      next
    end
  end

  cast Flush() do |state|
    flush(state)
  end

  call Drain() :: Int do |state|
    let next = flush(state)
    (next, List.length(next.waiting))
  end

  call Stats() :: WriterStats do |state|
    (state, WriterStats {
      waiting: List.length(state.waiting),
      written: state.written,
      failures: state.failures
    })
  end
end

# Flushes the buffered events every `every` milliseconds.
actor flush_ticker(writer :: Pid, every :: Int) do
  Timer.sleep(every)
  EventWriter.flush(writer)
  flush_ticker(writer, every)
end
