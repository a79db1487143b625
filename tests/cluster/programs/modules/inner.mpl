pub fn thrice(n :: Int) -> Int = n * 3
