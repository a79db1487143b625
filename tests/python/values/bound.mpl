# Structs that are bound to Python classes.

@python("chat_classes.Usage") pub struct Usage do
  type_ :: String?
  tokens :: Int?
end

@python("chat_classes.Message") pub struct Message do
  role :: String?
  replies :: List<Message>
  usage :: Usage?
  views :: Int
end

@python("chat_models.Prompt") pub struct Prompt do
  max_tokens :: Int
  sizes :: List<Int>
  choice :: Choice?
end

@python("chat_models.Choice") pub struct Choice do
  kind :: String
end

@python("chat_classes.Role") pub struct NoRecord do
  role :: Int
end

@python("chat_classes.Usage") pub struct Surplus do
  role :: Int
end

@python("chat_classes.Signed") pub struct Lacking do
  role :: Int
end

@python("no_such_package.Thing") pub struct Absent do
  role :: Int
end

pub struct Chat do
  messages :: List<Message>
end

@python("f(message)") fn apply(f :: Python, message :: Message) -> Message ! String

pub fn greeting(f :: Python, role :: String) -> Message ! String do
  Timer.sleep(0)
  let usage = Some(Usage {
    type_: None,
    tokens: None
  })
  let reply = Message {
    role: None,
    replies: [],
    usage,
    views: 1
  }
  apply(f, Message {
    role: Some(role),
    replies: [reply],
    usage: None,
    views: 2
  })
end

pub fn echo(message :: Message) -> Message = message

pub fn limited(prompt :: Prompt, n :: Int) -> Prompt = %{prompt | max_tokens: n}

@python("f(usages)", :here) fn here<T>(f :: Python, usages :: List<T>) -> List<T>
@python("f(usages)") fn streamed(f :: Python, usages :: List<Usage>) -> Iter<Usage>
@python("take(f(usages))")
fn called_back(f :: Python, usages :: List<Usage>, take :: Fun(List<Usage>) -> Int) -> Int

pub fn pass_on(route :: String, f :: Python, usages :: List<Usage>) -> Int = case route do
  "result" -> List.length(here(f, usages))
  "iterator" -> Iter.count(streamed(f, usages))
  _ -> called_back(f, usages, List.length)
end

@python("chat_classes.count_token", :process) fn in_worker(usage :: Usage, copies :: Bool) -> Usage

pub fn counted(usage :: Usage, copies :: Bool) -> Usage = in_worker(usage, copies)

@python("chat_classes.Edit") pub struct Edit do
  text :: Option<String?>
  extra :: Json?
  title :: String?
end deriving(Eq)

@python("chat_models.Patch") pub struct Patch do
  text :: Option<String?>
  is_open :: Option<Bool?>
  tags :: Option<List<String>?>
  title :: String?
end deriving(Eq)

pub fn edit(value :: Edit) -> (Edit, String) = (value, "${value.text} ${value.extra}")

pub fn patch(value :: Patch) -> Patch = value

@python("chat_classes.Cart") pub struct Cart do
  total :: Int
end

pub fn total(cart :: Cart) -> Int = cart.total
