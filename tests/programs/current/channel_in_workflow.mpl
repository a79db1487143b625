@workflow fn replayed(n :: Int) -> Bool do
  Timer.apply_after(n, fn -> () end)
  Process.request_shutdown()
  Channel.bounded(n, :drop_oldest).is_ok()
end

fn main() = ()
