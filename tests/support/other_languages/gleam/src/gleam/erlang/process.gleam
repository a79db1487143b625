pub type Pid

pub type Tag

pub type Subject(message) {
  Subject(owner: Pid, tag: Tag)
}

pub fn new_subject() -> Subject(message) {
  Subject(self(), make_ref())
}

pub fn send(subject: Subject(message), message: message) -> Nil {
  erlang_send(subject.owner, #(subject.tag, message))
  Nil
}

pub fn call(
  subject: Subject(message),
  waiting timeout: Int,
  sending make_request: fn(Subject(reply)) -> message,
) -> reply {
  let answers = new_subject()
  send(subject, make_request(answers))
  receive_within(answers.tag, timeout)
}

@external(erlang, "erlang", "self")
fn self() -> Pid

@external(erlang, "erlang", "make_ref")
fn make_ref() -> Tag

@external(erlang, "erlang", "send")
fn erlang_send(to: Pid, message: #(Tag, message)) -> anything

@external(erlang, "mailbox", "receive_within")
fn receive_within(tag: Tag, timeout: Int) -> message
