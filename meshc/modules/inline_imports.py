"""The imports of inline modules in one scope, and their clashes with other names."""

from __future__ import annotations

from meshc.modules.exports import library_modules
from meshc.modules.local_scopes import LocalScope, Member, Space
from meshc.syntax import tree


class InlineImports:
    """The imports of a file, inline module or block, while they are added to its `scope`.

    The type checker finds the clashes that involve only other files.
    """

    def __init__(self, scope: LocalScope) -> None:
        self.scope = scope
        self._members: dict[tuple[Space, str], Member] = {}
        self._files: list[tree.Import] = []
        self._defined = {
            (space, name): member
            for space in ("value", "type")
            for name, member in scope.table(space).items()
            if member.name == scope.prefix + name
        }

    def add_file(self, item: tree.Import) -> None:
        """Add an import of another file, or of the standard library."""
        self._files.append(item)
        if self.scope.prefix:
            self.scope.import_(item)

    def add_module(self, qualifier: str, module: LocalScope) -> None:
        """Make an inline module available as `qualifier`."""
        if self.scope.modules.setdefault(qualifier, module) is not module:
            self._add_rival(qualifier, module.name)

    def add_member(self, space: Space, name: str, member: Member) -> None:
        """Make a member of an inline module available as `name`."""
        earlier = self._members.get((space, name)) or self._defined.get((space, name), member)
        self.scope.table(space)[name] = self._members[space, name] = earlier.beside(member)

    def mark_ambiguous(self) -> None:
        """Mark the inline modules and their members whose names an import of a file binds too."""
        for item in self._files:
            path = ".".join(item.path)
            listed = [name for name, _ in item.names or ()]
            is_module = item.names is None and item.qualifier in self.scope.modules
            clashes = [key for key in self._members if key[1] in listed]
            if (is_module or clashes) and path in library_modules():
                continue
            if is_module:
                self._add_rival(item.qualifier, path)
            for space, name in clashes:
                member = self._members[space, name].beside(Member(f"{path}.{name}", True))
                self.scope.table(space)[name] = self._members[space, name] = member

    def _add_rival(self, qualifier: str, module: str) -> None:
        rivals = self.scope.rivals.get(qualifier, (self.scope.modules[qualifier].name,))
        self.scope.rivals[qualifier] = (*rivals, module)
