pub struct WsMessage do
  text :: String
end

pub fn connect(name :: String) = WsMessage { text: "own ${name}" }
