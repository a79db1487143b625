import gleam/erlang/process.{type Pid, type Subject, type Tag}

pub opaque type Next(state, message) {
  Continue(state)
}

pub opaque type Builder(state, message) {
  Builder(state: state, handler: fn(state, message) -> Next(state, message))
}

pub type Started(data) {
  Started(pid: Pid, data: data)
}

pub type StartError {
  InitTimeout
}

pub fn new(state: state) -> Builder(state, message) {
  Builder(state, fn(state, _) { Continue(state) })
}

pub fn on_message(
  builder: Builder(state, message),
  handler: fn(state, message) -> Next(state, message),
) -> Builder(state, message) {
  Builder(..builder, handler:)
}

pub fn start(
  builder: Builder(state, message),
) -> Result(Started(Subject(message)), StartError) {
  let parent = process.new_subject()
  let pid =
    spawn_link(fn() {
      let subject = process.new_subject()
      process.send(parent, subject)
      loop(subject.tag, builder.state, builder.handler)
    })
  Ok(Started(pid, receive_next(parent.tag)))
}

pub fn continue(state: state) -> Next(state, message) {
  Continue(state)
}

fn loop(
  tag: Tag,
  state: state,
  handler: fn(state, message) -> Next(state, message),
) -> anything {
  let Continue(state) = handler(state, receive_next(tag))
  loop(tag, state, handler)
}

@external(erlang, "erlang", "spawn_link")
fn spawn_link(run: fn() -> anything) -> Pid

@external(erlang, "mailbox", "receive_next")
fn receive_next(tag: Tag) -> message
