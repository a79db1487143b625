"""Rules for sharded services that are checked after type inference.

The rules apply to the code that `meshc.types.declarations.reachable_code` can see.

The search for links, starts and subscriptions begins at `init`, `resume`, the handlers and
`receive`. It does not enter the `init` of another service, whose subscriptions belong to that
service's process.
"""

from collections.abc import Iterable
from typing import Final

from meshc.syntax import tree
from meshc.types.constraints.solver import Context
from meshc.types.declarations.reachable_code import Modules, Use, uses
from meshc.types.durable.entity_rules import check_never_waits
from meshc.types.environment.refs import ClientRef, SupervisorRef, VariantRef, library_name
from meshc.types.resolution.typed_monitors import MOVING_SUBSCRIPTIONS
lazy from meshc.types.durable.options import check_options

_LINKING: Final = ("Process.link", "Process.spawn_link", "Node.spawn_link", "Pg.listen")
_RESUME_HELP: Final = """\
start and link the process in a function that both `init` and `resume` call:
  fn linked_dice() do
    let dice = Dice.start()
    Process.link(dice)
    dice
  end

  @sharded service Game do
    fn init(_id :: Int) = State { dice: linked_dice(), turns: 0 }
    fn resume(game) = %{game | dice: linked_dice()}
  end"""
_VARIANT_HELP: Final = (
    "name a variant with one field, such as `Joined`, and do the rest in its arm of `receive`"
)
_WATCH_VARIANT_HELP: Final = """\
name a variant with one field, such as `Changed`. If its arm of `receive` needs the watched key,
put the key into the watch's value:
  watch Scores() do |scores|
    (Service.key(), scores)
  end"""


def check_sharded_services(cx: Context, modules: Modules) -> None:
    """Evaluate the options of the module's sharded services, and check the code of their keys."""
    for service in cx.typed.services:
        definition, sharding = service.definition, service.sharding
        if sharding is None or definition.sharded is None:
            continue
        sharding.options = check_options(cx, definition.sharded)
        if cx.errors:
            continue
        for function in (f for upgrade in sharding.upgrades for f in upgrade.clauses):
            check_never_waits(cx, function, "a sharded service", modules)
            _check_never_links(cx, function, modules)
        clauses = (function.clause for function in (*service.init, *sharding.resume))
        roots = filter(None, (*clauses, *definition.handlers, definition.messages))
        # The `init` of another service can only subscribe if it runs in that service's process.
        reached = list(uses(cx.typed, roots, modules, enters_services=False))
        for use in reached:
            _check_subscription(cx, definition.name, use)
        if not sharding.resume:
            _check_children(cx, definition.name, reached)


def _is_link(use: Use) -> bool:
    return library_name(use.ref) in _LINKING


def _check_never_links(cx: Context, upgrade: tree.FunctionDef, modules: Modules) -> None:
    reached = uses(cx.typed, [upgrade.clause], modules, with_values=True, enters_services=False)
    if (link := next(filter(_is_link, reached), None)) is not None:
        cx.error_along(
            "E0096",
            "`upgrade` cannot link a process",
            link.labels("this creates a link"),
            helps=["move this into `resume`, which runs after `upgrade`"],
        )


def _check_subscription(cx: Context, service: str, use: Use) -> None:
    """Report the first wrapper that is not a variant, if `use` is the call of a subscription."""
    if not isinstance(use.node, tree.Call | tree.Pipe):
        return
    callee, arguments = use.module.application(use.node)
    name = library_name(callee)
    for wrapper in arguments[-MOVING_SUBSCRIPTIONS[name] :] if name in MOVING_SUBSCRIPTIONS else ():
        if not isinstance(use.module.name_target(wrapper), VariantRef):
            cx.error_along(
                "E0096",
                f"a key of `{service}` can pass only variants to `{name}`",
                use._replace(node=wrapper).labels("this is not the name of a variant"),
                notes=["a subscription moves to other builds, which may not have this function"],
                helps=[_WATCH_VARIANT_HELP if name == "Watch.subscribe" else _VARIANT_HELP],
            )
            return


def _check_children(cx: Context, service: str, reached: Iterable[Use]) -> None:
    """Warn of the first process that a key without `resume` would lose in a move."""
    for use in reached:
        ref = use.ref
        if _is_link(use):
            label = "a linked process stops when the key moves"
        elif isinstance(ref, SupervisorRef):
            label = "this supervisor does not move with the key"
        elif isinstance(ref, ClientRef) and _is_start(cx, ref):
            label = "this service does not move with the key"
        else:
            continue
        message = f"`{service}` has no `resume` to start this process again after a move"
        cx.error_along("W0015", message, use.labels(label), helps=[_RESUME_HELP], warning=True)
        return


def _is_start(cx: Context, ref: ClientRef) -> bool:
    # An entity or a sharded service can have a handler named `Start`.
    return ref.name == "start" and cx.world.service(ref).definition.has_start
