# A struct that is bound to a Python dataclass.
@python("chat.Message")
struct Message do
  text :: String
  author :: String? = None
end

@python("isinstance(message, chat.Message)") fn is_message(message :: Message) -> Bool

fn main() = println("${is_message(Message { text: "hello" })}")
