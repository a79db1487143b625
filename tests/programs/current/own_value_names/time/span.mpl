pub fn seconds(count :: Int) -> String = "${count} s"
