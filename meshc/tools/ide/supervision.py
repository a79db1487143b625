"""Text rendering of the static supervision tree."""

from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.tools.ide.symbols import Symbol
from meshc.tools.ide.workspace import Workspace
from meshc.types.environment.refs import SupervisorRef
from meshc.types.typed import TypedModule


def child_summary(child: tree.ChildSpec, text: str) -> str:
    """Return a child's restart policy and start expression, such as `permanent, Till.start(0)`."""
    restart = child.restart.name if child.restart is not None else "permanent"
    start = " ".join(text[slice(*child.start.span)].split()) if child.start is not None else "?"
    if isinstance(child.start, tree.Closure):
        body = child.start.clauses[0].body
        start = " ".join(text[slice(*body.span)].split())
    return f"{restart}, {start}"


def render_tree(workspace: Workspace, symbol: Symbol) -> str:
    """Render a supervisor and its children as a tree, including nested supervisors."""
    modules = {a.scope.name: a.typed for a in workspace.analyses().values()}
    supervisor = _definition(modules.get(symbol.module), symbol.name)
    text = modules[symbol.module].source.text if supervisor is not None else ""
    params = (
        ", ".join(text[slice(*param.span)] for param in supervisor.params) if supervisor else ""
    )
    lines = [f"supervisor {symbol.name}({params})" if params else f"supervisor {symbol.name}"]
    _draw(modules, (symbol.module, symbol.name), "", lines, set())
    return "\n".join(lines)


def _definition(typed: TypedModule | None, name: str) -> tree.SupervisorDef | None:
    return next((s for s in typed.supervisors if s.name == name), None) if typed else None


def _draw(
    modules: dict[str, TypedModule],
    at: tuple[str, str],
    indent: str,
    lines: list[str],
    seen: set[tuple[str, str]],
) -> None:
    typed = modules.get(at[0])
    supervisor = _definition(typed, at[1])
    if supervisor is None or typed is None or at in seen:
        return
    seen.add(at)
    for number, child in enumerate(supervisor.children, 1):
        is_last = number == len(supervisor.children)
        branch = "└─ " if is_last else "├─ "
        lines.append(f"{indent}{branch}{child.name} ({child_summary(child, typed.source.text)})")
        inner = _started_supervisor(typed, child.start)
        if inner is not None:
            _draw(modules, inner, indent + ("   " if is_last else "│  "), lines, seen)


def _started_supervisor(typed: TypedModule, start: tree.Expr | None) -> tuple[str, str] | None:
    """Return the module and name of the supervisor that `start` starts, or None."""
    for node in descendants(start) if start is not None else ():
        ref = typed.refs.get(node)
        if isinstance(ref, SupervisorRef):
            return ref.module, ref.name
    return None
