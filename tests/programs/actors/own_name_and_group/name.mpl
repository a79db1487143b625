pub fn of(text :: String) = text.length()
