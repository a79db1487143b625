# Returns a greeting for `name`.
pub fn greeting(name :: String) = "Hello, ${name}!"
