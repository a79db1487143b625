pub fn stop(n :: Int) -> Int = n + 1
