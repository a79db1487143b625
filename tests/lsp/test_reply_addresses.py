"""Language server features on the reply address of a call handler."""

import pytest

from tests.lsp.editor import Editor
from tests.lsp.requests import apply_action, hover_text, labels, renamed

pytestmark = pytest.mark.slow

TILL = """\
service Till do
  fn init() = 0

  call Peek() :: Int do |cash, reply|
    send(reply, cash)
    cash
  end
end

fn main() = println("${Till.peek(Till.start())}")
"""


def test_address_is_a_local_name(shared: Editor) -> None:
    cursor = shared.open(TILL.replace("reply|", "re¦ply|"))
    assert "Pid<Int>" in hover_text(shared.request_at("Hover", "text_document_hover", cursor))
    assert renamed(shared, TILL.replace("(reply", "(re¦ply"), "to") == TILL.replace("reply", "to")
    assert "reply" in labels(shared, TILL.replace("(reply", "(re¦"))


def test_adding_a_state_field_keeps_the_address(shared: Editor) -> None:
    title = "Add a field to the state of `Till`"
    result = apply_action(shared, TILL.replace("service Till", "service Ti¦ll"), title)
    assert "do |state, reply|\n    send(reply, state.cash)\n    state\n" in result
