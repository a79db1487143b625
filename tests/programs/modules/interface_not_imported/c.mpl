import A

pub fn length() = "abc".length()
