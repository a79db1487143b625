"""Reference interpreter for `random_state` programs, which copies a value on every update.

It shares the parser with the compiler, and no code with the runtime. It assumes that Ints are
small, and that the operands of a division are not negative.
"""

import operator
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import partial, reduce
from typing import Any

from meshc.source import Source
from meshc.syntax import parse, tree

Scope = dict[str, Any]
_MAX_STEPS = 30_000
_MAX_ITEMS = 200
_MAX_DEPTH = 30


class TooLong(Exception):
    """The program exceeded the limit on steps, call depth or list length."""


class _Return(Exception):
    """An early return by `return` or `?`. The argument is the result."""


class _Set(dict[Any, None]):
    """A set, stored as the keys of a dict to preserve insertion order."""


class _Queue(list[Any]):
    """A queue whose front is at index 0."""


@dataclass
class _Struct:
    name: str
    fields: Scope

    def __hash__(self) -> int:
        return hash(frozenset(self.fields.items()))


@dataclass(frozen=True)
class _Variant:
    name: str
    fields: tuple[Any, ...] = ()

    def __call__(self, *fields: Any) -> _Variant:
        return _Variant(self.name, fields)

    def __bool__(self) -> bool:
        return self.name not in ("None", "Err")


_SOME, _NONE, _OK, _ERR = map(_Variant, ("Some", "None", "Ok", "Err"))
_OPERATORS: dict[str, Callable[[Any, Any], Any]] = {
    "+": operator.add, "-": operator.sub, "*": operator.mul, "/": operator.floordiv,
    "%": operator.mod, "==": operator.eq, "!=": operator.ne, "<": operator.lt, ">": operator.gt,
    "<=": operator.le, ">=": operator.ge, "<>": operator.add, "..": range,
    "::": lambda x, xs: [x, *xs],
}  # fmt: skip


def _items(source: Any) -> Any:
    return source.items() if type(source) is dict else source


def _grouped(values: list[Any], keys: list[Any]) -> dict[Any, list[Any]]:
    return {key: [v for v, k in zip(values, keys, strict=True) if k == key] for key in keys}


def _parted(groups: dict[Any, list[Any]]) -> tuple[list[Any], list[Any]]:
    return groups.get(True, []), groups.get(False, [])


# An unqualified name applies to every module that has no qualified entry for it.
LIBRARY: dict[str, Callable[..., Any]] = {
    "size": len,
    "length": len,
    "sum": sum,
    "is_empty": lambda xs: not xs,
    "contains": operator.contains,
    "get": operator.getitem,
    "to_list": lambda xs: list(_items(xs)),
    "reduce": lambda xs, first, f: reduce(f, _items(xs), first),
    "any": lambda xs, f: any(map(f, xs)),
    "all": lambda xs, f: all(map(f, xs)),
    "find": lambda xs, f: next((_SOME(x) for x in xs if f(x)), _NONE),
    "map": lambda o, f: o(f(*o.fields)) if o else o,
    "and_then": lambda o, f: f(*o.fields) if o else o,
    "unwrap_or": lambda o, default: o.fields[0] if o else default,
    "Option.is_some": bool,
    "Option.ok_or": lambda o, error: _OK(*o.fields) if o else _ERR(error),
    "Result.ok": lambda o: _SOME(*o.fields) if o else _NONE,
    "Result.map_err": lambda o, f: o or _ERR(f(*o.fields)),
    "Tuple.first": lambda pair: pair[0],
    "Tuple.second": lambda pair: pair[1],
    "Iter.from": lambda xs: iter(_items(xs)),
    "Iter.map": lambda xs, f: map(f, _items(xs)),
    "Map.new": dict,
    "Map.from_list": dict,
    "Map.put": lambda m, k, v: {**m, k: v},
    "Map.update": lambda m, k, first, f: {**m, k: f(m[k]) if k in m else first},
    "Map.delete": lambda m, key: {k: v for k, v in m.items() if k != key},
    "Map.merge": operator.or_,
    "Map.merge_with": lambda m, o, f: m | {k: f(m[k], v) if k in m else v for k, v in o.items()},
    "Map.map_values": lambda m, f: {k: f(v) for k, v in m.items()},
    "Map.filter": lambda m, f: {k: v for k, v in m.items() if f(k, v)},
    "Map.get_or": dict.get,
    "Map.has_key": operator.contains,
    "Map.find": lambda m, k: _SOME(m[k]) if k in m else _NONE,
    "Map.keys": list,
    "Map.values": lambda m: list(m.values()),
    "Set.new": _Set,
    "Set.from_list": _Set.fromkeys,
    "Set.add": lambda s, x: _Set.fromkeys([*s, x]),
    "Set.remove": lambda s, x: _Set.fromkeys(y for y in s if y != x),
    "Set.union": lambda s, t: _Set.fromkeys([*s, *t]),
    "Set.intersection": lambda s, t: _Set.fromkeys(x for x in s if x in t),
    "Set.difference": lambda s, t: _Set.fromkeys(x for x in s if x not in t),
    "Set.is_subset": lambda s, t: all(x in t for x in s),
    "Queue.new": _Queue,
    "Queue.push": lambda q, x: _Queue([*q, x]),
    "Queue.peek": lambda q: q[0],
    "Queue.pop": lambda q: (q[0], _Queue(q[1:])),
    "Queue.try_pop": lambda q: _SOME((q[0], _Queue(q[1:]))) if q else _NONE,
    "List.append": lambda xs, x: [*xs, x],
    "List.set": lambda xs, at, x: [*xs[:at], x, *xs[at + 1 :]],
    "List.at": lambda xs, at: _SOME(xs[at]) if at < len(xs) else _NONE,
    "List.head": lambda xs: xs[0],
    "List.last": lambda xs: xs[-1],
    "List.zip": lambda xs, ys: list(zip(xs, ys, strict=False)),
    "List.enumerate": lambda xs: list(enumerate(xs)),
    "List.unzip": lambda pairs: ([x for x, _ in pairs], [y for _, y in pairs]),
    "List.chunk": lambda xs, size: [xs[at : at + size] for at in range(0, len(xs), size)],
    "List.flatten": lambda lists: [x for xs in lists for x in xs],
    "List.flat_map": lambda xs, f: [y for x in xs for y in f(x)],
    "List.partition": lambda xs, f: _parted(_grouped(xs, list(map(f, xs)))),
    "List.sort": sorted,
    "List.uniq": lambda xs: list(dict.fromkeys(xs)),
    "List.frequencies": lambda xs: {x: xs.count(x) for x in xs},
    "List.min": lambda xs: _SOME(min(xs)) if xs else _NONE,
    "List.max": lambda xs: _SOME(max(xs)) if xs else _NONE,
    "List.repeat": lambda x, count: [x] * count,
    "List.reverse": lambda xs: xs[::-1],
    "List.take": lambda xs, count: xs[:count],
    "List.drop": lambda xs, count: xs[count:],
    "List.slice": lambda xs, start, stop: xs[start:stop],
    "List.sort_by": lambda xs, f: sorted(xs, key=f),
    "List.min_by": lambda xs, f: _SOME(min(xs, key=f)) if xs else _NONE,
    "List.group_by": lambda xs, f: _grouped(xs, list(map(f, xs))),
    "List.map": lambda xs, f: [f(x) for x in xs],
    "List.filter": lambda xs, f: [x for x in xs if f(x)],
    "List.count": lambda xs, f: sum(map(f, xs)),
    "List.filter_map": lambda xs, f: [o.fields[0] for o in map(f, xs) if o],
    "List.find_map": lambda xs, f: next(filter(None, map(f, xs)), _NONE),
    "List.find_index": lambda xs, f: next((_SOME(i) for i, x in enumerate(xs) if f(x)), _NONE),
}


def output(text: str) -> str:
    """Interpret a program and return its output."""
    module, problems = parse(Source("random.mpl", text))
    assert not problems, f"{problems}\n{text}"
    return _Model().run(module)


def _all_match(patterns: Sequence[tree.Pattern], values: Sequence[Any], scope: Scope) -> bool:
    return len(patterns) == len(values) and all(
        _matches(pattern, value, scope) for pattern, value in zip(patterns, values, strict=True)
    )


def _matches(pattern: tree.Pattern, value: Any, scope: Scope) -> bool:
    """Return whether `value` matches `pattern`, and add the pattern's bindings to `scope`."""
    match pattern:
        case tree.PWildcard():
            return True
        case tree.PName(name=name) if name[0].isupper():
            return bool(value.name == name)
        case tree.PName(name=name):
            scope[name] = value
            return True
        case tree.PAs(name=name):
            scope[name] = value
            return _matches(pattern.pattern, value, scope)
        case tree.PLiteral():
            return bool(pattern.value == value)
        case tree.PTuple() | tree.PList():
            return _all_match(pattern.items, value, scope)
        case tree.PCons(head=head, tail=tail):
            return bool(value) and _all_match((head, tail), (value[0], value[1:]), scope)
        case tree.PConstructor(name=name, args=args):
            return value.name == name and _all_match(args or (), value.fields, scope)
        case tree.PStruct():
            return all(_matches(part, value.fields[name], scope) for name, part in pattern.fields)
    raise NotImplementedError(pattern)


class _Model:
    def __init__(self) -> None:
        self.lines: list[str] = []
        self.top: Scope = {"println": self.lines.append}
        self.steps = 0
        self.depth = 0

    def run(self, module: tree.Module) -> str:
        """Run the module's `main` and return its output."""
        clauses: dict[str, list[tree.Clause]] = {}
        for item in module.items:
            if isinstance(item, tree.FunctionDef):
                clauses.setdefault(item.name, []).append(item.clause)
                self.top[item.name] = partial(self._call, clauses[item.name], {})
        for item in module.items:
            if isinstance(item, tree.Let):
                _matches(item.pattern, self._value(item.value, {}), self.top)
        self.top["main"]()
        return "".join(line + "\n" for line in self.lines)

    def _step(self) -> None:
        self.steps += 1
        if self.steps > _MAX_STEPS or self.depth > _MAX_DEPTH:
            raise TooLong

    def _call(self, clauses: Sequence[tree.Clause], outer: Scope, *args: Any) -> Any:
        for clause in clauses:
            scope = dict(outer)
            patterns = [param.pattern for param in clause.params]
            if _all_match(patterns, args, scope) and self._holds(clause.guard, scope):
                self.depth += 1
                try:
                    return self._value(clause.body, scope)
                except _Return as leave:
                    return leave.args[0]
                finally:
                    self.depth -= 1
        raise AssertionError("no clause matches")

    def _holds(self, guard: tree.Expr | None, scope: Scope) -> bool:
        return guard is None or bool(self._value(guard, scope))

    def _value(self, node: object, scope: Scope) -> Any:
        self._step()
        of = partial(self._value, scope=scope)
        match node:
            case tree.Name(name=name) if name[0].isupper():
                return _Variant(name)
            case tree.Name(name=name):
                return scope[name] if name in scope else self.top[name]
            case tree.Int() | tree.String() | tree.Bool():
                return node.value
            case tree.Call():
                return of(node.callee)(*map(of, node.args))
            case tree.Binary(op="and"):
                return of(node.left) and of(node.right)
            case tree.Binary(op="or"):
                return of(node.left) or of(node.right)
            case tree.Binary():
                value = _OPERATORS[node.op](of(node.left), of(node.right))
                if isinstance(value, list) and len(value) > _MAX_ITEMS:
                    raise TooLong
                return value
            case tree.Field(object=tree.Name(name=module)) if module[0].isupper():
                return LIBRARY.get(f"{module}.{node.name}") or LIBRARY[node.name]
            case tree.Field():
                return of(node.object).fields[node.name]
            case tree.Block():
                inner = dict(scope)
                return [self._value(statement, inner) for statement in node.statements][-1]
            case tree.Let():
                return _matches(node.pattern, of(node.value), scope)
            case tree.If():
                branch = node.then if of(node.condition) else node.orelse
                return branch and of(branch)
            case tree.Case():
                subject = of(node.subject)
                for arm in node.arms:
                    inner = dict(scope)
                    if _matches(arm.pattern, subject, inner) and self._holds(arm.guard, inner):
                        return self._value(arm.body, inner)
            case tree.For():
                iterations = (
                    scope | dict(zip(node.names, item if node.braces else [item], strict=True))
                    for item in _items(of(node.iterable))
                )
                return [self._value(node.body, r) for r in iterations if self._holds(node.guard, r)]
            case tree.Closure():
                return partial(self._call, node.clauses, dict(scope))
            case tree.Pipe(right=tree.Call() as call, slot=1):
                return of(call.callee)(of(node.left), *map(of, call.args))
            case tree.Return():
                raise _Return(of(node.value))
            case tree.Try():
                if outcome := of(node.operand):
                    return outcome.fields[0]
                raise _Return(outcome)
            case tree.Tuple():
                return tuple(map(of, node.items))
            case tree.List():
                return list(map(of, node.items))
            case tree.Map():
                return {of(key): of(value) for key, value in node.entries}
            case tree.StructLiteral(name=tree.Name(name=name)):
                return _Struct(name, {f.name: of(f.value) for f in node.fields})
            case tree.StructUpdate():
                base = of(node.base)
                return _Struct(base.name, base.fields | {f.name: of(f.value) for f in node.fields})
            case tree.Interpolation():
                return "".join(p if isinstance(p, str) else self._show(of(p)) for p in node.parts)
        raise NotImplementedError(node)

    def _listed(self, values: Iterable[Any]) -> str:
        return ", ".join(map(self._show, values))

    def _show(self, value: Any) -> str:
        """Format a value as Mesh prints it, assuming that fields are declared alphabetically."""
        self._step()
        match value:
            case bool():
                return str(value).lower()
            case _Set():
                return f"#{{{self._listed(value)}}}"
            case dict():
                entries = (f"{self._show(k)} => {self._show(v)}" for k, v in value.items())
                return f"%{{{', '.join(entries)}}}"
            case _Queue():
                return f"Queue[{self._listed(value)}]"
            case list():
                return f"[{self._listed(value)}]"
            case tuple():
                return f"({self._listed(value)})"
            case _Variant(name, fields):
                return name + (self._show(fields) if fields else "")
            case _Struct(name, named):
                parts = (f"{field}: {self._show(named[field])}" for field in sorted(named))
                return f"{name} {{ {', '.join(parts)} }}"
        return str(value)
