"""Typed names and process groups on real nodes."""

from pathlib import Path

import pytest

from tests.cluster.mesh_programs import Program, killing_programs

pytestmark = pytest.mark.slow

PROGRAM = Path(__file__).parent / "programs" / "groups.mpl"


def ask(node: Program, command: str) -> str:
    node.write(command)
    return node.match(f"{command.split()[0]} (.*)").group(1)


def ask_until(node: Program, command: str, reply: str) -> None:
    """Repeat a command, which may fail while a node is stalled or reconnecting."""
    assert any(ask(node, command) == reply for _ in range(10_000))


def test_groups_and_names_across_nodes_builds_and_a_partition(tmp_path: Path) -> None:
    other_build = tmp_path / "groups.mpl"
    other_build.write_text(PROGRAM.read_text().replace("Name<Int>", "Name<String>"))
    with killing_programs():
        a, b, c = nodes = Program(PROGRAM, "a"), Program(PROGRAM, "b"), Program(other_build, "c")
        names = [node.match("started (.*)").group(1) for node in nodes]

        ask_until(c, f"connect {names[0]}", "0")
        assert ask(c, f"disconnect {names[0]}") == "0"
        c.write("3 -1")
        c.expect("received %{[3] => 1000}")
        ask_until(c, f"connect {names[0]}", "0")
        c.write("7 8 -1")
        for node in (a, c):
            node.expect("received %{[7, 8] => 1000}")

        ask_until(a, f"connect {names[1]}", "0")
        ask_until(a, f"connect {names[2]}", "0")
        a.write(" ".join(map(str, [*range(20), -1])))
        for node in nodes:
            node.expect(f"received %{{{[*range(20)]} => 1000}}")
        ask_until(b, "members", "3000")

        assert ask(a, "register") == "Ok(())"
        ask_until(b, "whereis", "true")
        assert ask(b, "register") == "Err(Taken)"
        # The third build declares the name with another type.
        assert ask(c, "whereis") == "false"
        assert ask(c, "register") == "Ok(())"

        assert ask(a, "listen") == "Ok(())"
        # The reply to a query follows the registration on the same connection.
        ask_until(c, "members", "3000")
        c.write("share")
        a.expect('got Group<Main.Quote>("quotes") true')
