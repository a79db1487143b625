"""Clients with tokens, honest and hostile, on a real node."""

import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import UTC, datetime
from decimal import Decimal
from pathlib import Path
from typing import Any

import pytest

import meshc.importer
from meshrt.cluster.terms.codec import FUNCTION, PID, STRUCT
from meshrt.cluster.terms.stored import decode_term
from meshrt.cluster.wire import statuses, tokens
from meshrt.cluster.wire.messages import MAX_TOKEN_MESSAGE, Message, Send
from meshrt.durable.store.interface import encode_key
from meshrt.durable.workflows.rules.record import TYPE_PREFIX, Record
from meshrt.python import (
    AuthenticationFailed,
    CallRejected,
    IncompatibleBuild,
    NotConnected,
    PermissionDenied,
    connect,
    disconnect,
    subscribe,
)
from meshrt.values import Ok
from tests.clients.bank_nodes import COOKIE, BankNode
from tests.clients.token_fuzzer import (
    GRANTS,
    GUARDED,
    fuzz,
    pack,
    replies,
    request,
    token_for,
)
from tests.support import forking
from tests.support.python_host import python_host

Connect = Callable[..., Any]


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    created = tmp_path_factory.mktemp("guarded")
    (created / "revoked").write_text("stolen\n")
    return created


@pytest.fixture(scope="module")
def node(folder: Path) -> Iterator[BankNode]:
    revoked = str(folder / "revoked")
    started = BankNode(
        folder, "guarded", project=GUARDED, MESH_LOG="info", MESH_REVOKED_TOKENS_FILE=revoked
    )
    yield started
    started.kill()
    assert "BREACH" not in started.output


@pytest.fixture(scope="module")
def package(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Any]:
    with python_host(tmp_path_factory.mktemp("client")):
        yield meshc.importer.install(GUARDED)


@pytest.fixture
def client(package: Any, node: BankNode) -> Iterator[Connect]:
    """A function that connects with a token for some grants, and returns the package."""

    def connect_with(*grants: str, **options: Any) -> Any:
        connect(node.address, token=token_for(*grants, **options), timeout=60_000)
        return package

    yield connect_with
    disconnect()


def deposit(number: int, key: str, value: object, signature: str = "(Int) -> Int") -> Any:
    fields = "Main.Account", encode_key(key), "deposit", signature, pack([value]), None, None
    return request(number, "entity.call", *fields)


@pytest.mark.parametrize("type_", ["Int", "() -> Group<String>"])
def test_token_cannot_send_a_function(node: BankNode, type_: str) -> None:
    function = pack({FUNCTION: ["audit", 0, "()", "Group<String>", []]})
    publish = request(1, "group.publish", "audit", type_, function)
    (reply,) = replies(node.address, token_for("Group.publish:audit"), publish)
    assert reply.status != statuses.OK
    assert "does not have the type Int" in reply.value or "can send only data" in reply.value


def test_token_allows_only_its_handlers(client: Connect, node: BankNode) -> None:
    app = client("Account.deposit", "Prices.quote", name="narrow")
    assert (app.Account.deposit("ann", 5), app.Prices.named("prices").quote(2)) == (5, 900)
    for call, title in (
        (lambda: app.Account.reveal("ann"), "Account.reveal"),
        (lambda: app.Account.credit("ann", 1), "Account.credit"),
        (lambda: app.Account.keys(None, 10), "Account.keys"),
        (lambda: app.Prices.named("prices").reveal(), "Prices.reveal"),
        (lambda: app.payout.start("run"), "payout.start"),
        (lambda: subscribe(app.audit()), "Group.subscribe:audit"),
    ):
        with pytest.raises(PermissionDenied, match=f"token `narrow` does not allow `{title}`"):
            call()
    node.error(r"client \S+ connected from 127\.0\.0\.1 with the token `narrow`, which expires at")
    node.error(r"client \S+ refused: the token `narrow` does not allow `Account\.reveal`")


def test_each_operation_on_a_workflow_needs_its_own_grant(client: Connect, package: Any) -> None:
    flow = package.checkout
    run = flow.handle("each")
    operations = {
        "start": lambda: flow.start("each", 100),
        "status": run.status,
        "read": lambda: next(iter(run.read(package.progress()))),
        "runs": lambda: [*flow.runs()],
        "schedule": lambda: flow.schedule("yearly", 1, cron="0 0 1 1 *"),
        "resume": run.resume,
        "signal": lambda: run.signal(package.address(), package.Box("home")),
        "result": lambda: run.result(60_000),
        "cancel": run.cancel,
    }
    for member, perform in operations.items():
        client(*(f"checkout.{other}" for other in operations if other != member), "review")
        with pytest.raises(PermissionDenied, match=f"`checkout.{member}"):
            perform()
        client(f"checkout.{member}")
        perform()
    client("checkout")
    assert run.result(60_000) == 104


def test_grant_selects_signals_and_groups_by_their_text(client: Connect) -> None:
    app = client(*GRANTS)
    with pytest.raises(PermissionDenied, match=r"`review\.signal:approval`"):
        app.review.start("texts").signal(app.approval(), True)
    with pytest.raises(PermissionDenied, match=r"`Group\.publish:audit`"):
        app.audit().publish("text")
    with subscribe(app.room("1")) as messages:
        app.room("1").publish(app.Box(7))
        assert messages.get(60_000) == app.Box(7)


def test_values_of_all_data_types_are_accepted(client: Connect) -> None:
    app = client("Account")
    order = app.Order(
        lines={"tea": app.Box(2, "green")},
        sizes={0.5},
        payment=app.Card("4111", 3),
        total=Decimal("1.50"),
        due=datetime(2027, 1, 1, 0, 0, 0, 5, UTC),
        extra={"a": [1]},
        outcome=Ok((True, b"x")),
    )
    assert app.Account.weigh("ann", order, ["urgent"])
    with pytest.raises(PermissionDenied, match="cannot create the atom :invented"):
        app.Account.weigh("ann", order, ["invented"])


def test_ill_typed_values_and_pids_have_no_effect(node: BankNode) -> None:
    pid, prices = {PID: [node.name, 1, 2]}, pack("prices")
    run = TYPE_PREFIX + "Main.checkout", "hostile"
    start = "(Int)", "Int", pack(["1"]), ()
    hostile = [
        deposit(0, "typed", 1.5),
        deposit(0, "\ud800", 1),
        request(0, "schedule.change", "s", "unschedule", pack([""])),
        request(0, "schedule.list", "", "", 10),
        request(0, "service.call", prices, ("Main.Prices", "quote", "(Int) -> Int"), pack(["x"])),
        request(0, "workflow.change", *run, "start", pack(start), None),
        request(0, "workflow.change", *run, "signal", pack(("a :: Bool", pack(""))), None),
        request(0, "schedule.change", "s", "schedule", pack(("Main.checkout", "", "", start))),
        request(0, "group.publish", "room/1", "Int", pack("")),
        request(0, "service.cast", prices, ("Main.Prices", "watch", "(Pid<Int>)"), pack([pid])),
        request(0, "service.call", pack(pid), ("Main.Prices", "quote", "(Int) -> Int"), pack([1])),
        request(0, "service.cast", pack("auth"), None, pack(["password"])),
        request(0, "name.whereis", "auth"),
        replace(deposit(0, "typed", 1), schema_number=1, schema=" " * 300_000),
        request(0, "group.members", "audit", "String"),
    ]
    numbered = [replace(each, request=number) for number, each in enumerate(hostile, 1)]
    assert {reply.status for reply in replies(node.address, token_for(*GRANTS), *numbered)} == {
        statuses.FORBIDDEN
    }
    # These have the types that they claim, or name handlers of the runtime.
    others = [
        deposit(1, "typed", 1.5, "(Float) -> Int"),
        request(2, "service.call", prices, ("Main.Prices", "Service", ""), pack([])),
        request(3, "service.call", prices, ("Service", "stop", ""), pack([])),
        deposit(4, "typed", 1),
    ]
    *refused, accepted = replies(node.address, token_for("Account", "Prices"), *others)
    assert {reply.status for reply in refused} == {statuses.INCOMPATIBLE}
    assert accepted.value == pack(1)


def test_invented_types_cannot_use_up_the_room_for_signals(client: Connect, node: BankNode) -> None:
    client("review.start").review.start("crowded")
    run = TYPE_PREFIX + "Main.review", "crowded", "signal"
    signals = [("address :: Bool ", pack(True)), ("address :: Float", pack(1.5))]
    sent = [request(n, "workflow.change", *run, pack(s), None) for n, s in enumerate(signals, 1)]
    received = replies(node.address, token_for("review.signal:address"), *sent)
    assert [reply.status for reply in received] == [statuses.INCOMPATIBLE] * 2


def test_status_does_not_reveal_the_arguments_of_a_run(client: Connect, node: BankNode) -> None:
    client("checkout.start").checkout.start("private", 12345)
    read = request(1, "workflow.read", TYPE_PREFIX + "Main.checkout", "private", None)
    (reply,) = replies(node.address, token_for("checkout.status"), read)
    assert Record.from_term(decode_term(reply.value)).input == b""


def test_token_cannot_use_the_id_of_another_client(node: BankNode) -> None:
    call = deposit(1, "shared", 1)
    secrets = COOKIE, token_for("Account"), token_for("Account", name="other")
    # The last one is a repetition with a renewed token, which gets the first reply.
    values = [
        replies(node.address, secret, call)[0].value
        for secret in (*secrets, token_for("Account", ttl=99))
    ]
    assert values == [pack(1), pack(2), pack(3), pack(2)]


@pytest.mark.parametrize(
    "message",
    [
        request(2, "hello", client=2),
        request(2, "hello", {STRUCT: "Name", "text": "", "type": ""}),
        request(2, "hello", *[[0] * 2000] * 40),
        Send(2, 1, "password"),
    ],
    ids=["second id", "struct", "many items", "send"],
)
def test_violation_closes_the_connection(node: BankNode, message: Message) -> None:
    sent = request(1, "hello"), message, request(3, "hello")
    assert [reply.request for reply in replies(node.address, token_for(), *sent)] == [1]


def test_large_message_fails_alone_or_closes_the_connection(
    client: Connect, node: BankNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    app = client("Group")
    with pytest.raises(CallRejected, match=f"exceeds the limit of {MAX_TOKEN_MESSAGE}"):
        app.audit().publish("x" * MAX_TOKEN_MESSAGE)
    monkeypatch.setattr(
        "meshrt.cluster.clients.client.target.MAX_TOKEN_MESSAGE", 2 * MAX_TOKEN_MESSAGE
    )
    assert replies(node.address, token_for(), request(1, "hello", bytes(MAX_TOKEN_MESSAGE))) == []


def test_invalid_token_is_rejected_with_its_reason(node: BankNode, client: Connect) -> None:
    for options, message in (
        ({"ttl": -5}, "the token `web` expired at"),
        ({"name": "stolen"}, "the token `stolen` is revoked"),
        ({"cookie": "the cookie of another cluster"}, "has rejected the token"),
    ):
        with pytest.raises(AuthenticationFailed, match=message):
            client("Account", **options)
    with pytest.raises(NotConnected, match="must start with `mesh_token_`"):
        connect(node.address, token=COOKIE)


def test_misplaced_token_is_not_quoted(package: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    token = token_for()
    monkeypatch.setenv("MESH_TOKEN_FILE", token)
    for address, cookie in ((token, COOKIE), ("127.0.0.1:1", None)):
        with pytest.raises(NotConnected) as raised:
            connect(address, cookie=cookie, wait=False)
        assert token.rpartition(".")[2] not in str(raised.value)


@pytest.mark.slow
def test_token_has_precedence_and_also_replaces_the_cookie(
    package: Any, node: BankNode, client: Connect, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_CLUSTER_COOKIE", COOKIE)
    monkeypatch.setenv("MESH_TOKEN", token_for("Prices"))
    for cookie in (None, token_for("Prices")):
        connect(node.address, cookie=cookie, timeout=60_000)
        with pytest.raises(PermissionDenied):
            package.Account.reveal("ann")


@pytest.mark.slow
def test_revocation_closes_the_connection_and_fails_calls_at_once(
    package: Any, client: Connect, node: BankNode, folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_TOKEN", token_for("Account", name="leaked"))
    connect(node.address, timeout=60_000)
    (folder / "revoked").write_text("stolen\nleaked\n")
    node.error(r"client \S+ disconnected: the token `leaked` is revoked")
    with pytest.raises(AuthenticationFailed, match="is revoked"):
        connect(node.address, timeout=60_000)
    with pytest.raises(AuthenticationFailed, match="is revoked"):
        package.Account.deposit("revoked", 1, timeout=3_600_000)


@pytest.mark.slow
def test_client_continues_with_a_renewed_file_after_the_expiry(
    package: Any, node: BankNode, client: Connect, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = tmp_path / "token"
    path.touch(0o600)
    monkeypatch.setenv("MESH_TOKEN_FILE", str(path))
    for ttl in (2, 4, 8, 16):
        path.write_text(token_for("Account", name="brief", ttl=ttl))
        # On a busy machine, the first token can expire before the handshake.
        with suppress(AuthenticationFailed):
            connect(node.address, timeout=60_000)
            break
    path.write_text(token_for("Account", name="brief"))
    node.error(r"client \S+ disconnected: the token `brief` expired at")
    assert package.Account.deposit("renewed", 1) == 1


@pytest.mark.slow
def test_field_of_an_earlier_build_is_accepted_and_an_invented_one_is_not(tmp_path: Path) -> None:
    def build_with(fields: str, name: str) -> Path:
        main = shutil.copytree(GUARDED, tmp_path / name / "guarded") / "main.mpl"
        main.write_text(main.read_text().replace('  note :: String = ""\n', fields))
        return main.parent

    note = '  note :: String = ""\n'
    earlier = build_with(f"{note}  size :: Int = 0\n", "earlier")
    BankNode(tmp_path, "earlier", project=earlier).kill()
    node = BankNode(tmp_path, "current", project=GUARDED)
    script = (
        "import sys, meshc.importer; app = meshc.importer.install(sys.argv[1]); "
        "app.checkout.start('run', 1).signal(app.address(), app.Box('home'))"
    )
    python = [sys.executable, "-c", script]
    settings = os.environ | {"MESH_CONNECT": node.address, "MESH_TOKEN": token_for("checkout")}
    try:
        errors = [
            subprocess.run([*python, project], env=settings, capture_output=True, text=True).stderr
            for project in (earlier, build_with(f"{note}  weight :: Int = 0\n", "later"))
        ]
    finally:
        node.kill()
    assert errors[0] == ""
    assert f"{IncompatibleBuild.__name__}: " in errors[1] and "no field `weight`" in errors[1]


@pytest.mark.slow
def test_command_creates_a_token_for_the_command_call(node: BankNode, tmp_path: Path) -> None:
    def meshc(*arguments: str, **environment: str) -> subprocess.CompletedProcess[str]:
        command = [*forking.meshc_with({}), *arguments, "--project", GUARDED]
        return forking.run(command, env=os.environ | environment, capture_output=True, text=True)

    created = meshc("token", "--name", "shell", "--allow", "Account.deposit", "--cookie", COOKIE)
    assert tokens.is_token(created.stdout) and "`shell` expires at" in created.stderr
    settings = {"MESH_CONNECT": node.address, "MESH_TOKEN": created.stdout}
    assert meshc("call", "Account.deposit", "shell", "3", **settings).stdout == "3\n"
    denied = meshc("call", "Account.reveal", "shell", **settings)
    assert denied.returncode == 1 and "does not allow `Account.reveal`" in denied.stderr


@pytest.mark.slow
def test_fuzzer_finds_nothing(tmp_path: Path) -> None:
    report = fuzz(tmp_path, 1000, seed=1)
    assert report.replies[statuses.OK] > 50 and report.replies[statuses.FORBIDDEN] > 50
