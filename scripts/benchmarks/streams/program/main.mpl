# The workload of `./scripts/bench streams`. `../mesh_side.py` starts and reads the runs.

pub fn tokens() -> Stream<String> = Stream.of("tokens")

@step @python("work.talk") fn talk(text :: String, count :: Int, ms :: Int)

@workflow pub fn answer(text :: String, count :: Int, ms :: Int) = talk(text, count, ms)

fn main() = ()
