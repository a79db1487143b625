"""Builder rules for test blocks, setup blocks and `assert_receive`."""

from parsimonious.nodes import Node

from meshc.syntax.builder.blocks import build_do_block, build_timeout
from meshc.syntax.builder.context import TreeBuilder, rule
from meshc.syntax.soft_keywords import ASSERT_RECEIVE_MS, RECEIVE_MISSED
from meshc.syntax.tree import (
    Arm,
    Block,
    Call,
    Case,
    Expr,
    Int,
    Name,
    Pattern,
    PName,
    Receive,
    SetupBlock,
    Span,
    String,
    TestBlock,
    Unit,
)

# The space prevents a collision with a user's identifier.
_TIMEOUT = "receive limit"


@rule("test_block")
def _test_block(cx: TreeBuilder, n: Node) -> TestBlock:
    word, label, body = n.children
    return TestBlock(cx.span(n), cx.word(word.start), cx.walk(label), build_do_block(cx, body))


@rule("setup_block")
def _setup_block(cx: TreeBuilder, n: Node) -> SetupBlock:
    word, _, body = n.children
    return SetupBlock(cx.span(n), cx.word(word.start), build_do_block(cx, body))


@rule("assert_receive")
def _assert_receive(cx: TreeBuilder, n: Node) -> Expr:
    """Desugar `assert_receive pattern, ms` to a `receive`.

    Its only arm does nothing, and its `after` clause records the missing message as a test failure.
    """
    _, pattern, limit = n.children
    span = cx.span(n)
    pattern_text = cx.text[cx.starts[pattern.start] : cx.ends[pattern.end - 1]]
    if not limit.children:
        return _receive_with_timeout(
            span, cx.walk(pattern), pattern_text, Int(span, ASSERT_RECEIVE_MS)
        )
    ms = build_timeout(cx, limit.children[0].children[1])
    if isinstance(ms, Int):
        return _receive_with_timeout(span, cx.walk(pattern), pattern_text, ms)
    # The timeout is used twice, so bind it to a name to evaluate it only once.
    inner = _receive_with_timeout(span, cx.walk(pattern), pattern_text, Name(ms.span, _TIMEOUT))
    arm = Arm(span, PName(ms.span, _TIMEOUT), None, Block(span, (inner,)))
    return Case(span, ms, (arm,))


def _receive_with_timeout(
    span: Span, pattern: Pattern, pattern_text: str, ms: Int | Name
) -> Receive:
    arm = Arm(span, pattern, None, Block(span, (Unit(span),)))
    again = Int(span, ms.value) if isinstance(ms, Int) else Name(ms.span, ms.name)
    missed = Call(span, Name(span, RECEIVE_MISSED), (String(span, pattern_text), again), (), False)
    return Receive(span, (arm,), ms, Block(span, (missed,)))
