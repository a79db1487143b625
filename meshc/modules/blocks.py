"""Module blocks: splits a file into its own module and one module for each `module … end`.

Later stages treat a block like a file. For `module TaxRate do … end` in `shop.mpl`, they get a
`FilePart` with the relative path `tax_rate`, from which they derive its names as usual. No real
file has that path, because it lacks the extension. All parts have the text and the display path of
`shop.mpl`, so their spans, diagnostics and stack traces need no translation.

Files are split after the lookup in the cache of programs, so a warm start parses nothing.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
lazy from copy import copy

from meshc.diagnostics.diagnostic import Diagnostic, Label
from meshc.discovery import (
    PACKAGE_SEPARATOR,
    InputFile,
    Inputs,
    Package,
    ProjectError,
    module_name,
    with_unique_names,
)
from meshc.modules.naming import ENTRY
from meshc.records import dataclass
from meshc.source import Source, SourceError, Span, decode_source
from meshc.syntax import parse, tree

# Every file with a block matches. A false positive, such as a comment, becomes a single part.
_HEADER = re.compile(rb"module\s*#=|module\s+[^\s#]+\s*(?:do\b|#|\.)")


@dataclass(frozen=True, slots=True)
class ModuleBlock:
    """The position and the visibility of a `module` block."""

    span: Span
    name_span: Span
    public: bool

    def contains(self, offset: int) -> bool:
        """Return whether a position in the file is within the block, or directly after it."""
        return self.span.start <= offset <= self.span.end


class FilePart(InputFile):
    """One module of a parsed file.

    Attributes:
        file: The whole file.
        source: The file's text. Each part has its own object, which identifies its diagnostics.
        parsed: The AST of the block's body, or of the whole file.
        errors: The syntax errors in this part, and the error for a name that is taken.
        block: The block, or None for the file's own module.
    """

    __slots__ = ("block", "errors", "file", "parsed", "source")

    def __init__(
        self,
        file: InputFile,
        relative: str,
        source: Source,
        parsed: tree.Module,
        block: ModuleBlock | None,
    ) -> None:
        super().__init__(relative, file.display_path, file.data, file.package)
        self.file = file
        self.source = source
        self.parsed = parsed
        self.block = block
        self.errors: list[Diagnostic] = []


def whole_file(file: InputFile) -> InputFile:
    """Return the file that contains a part. Return any other file as is."""
    return file.file if isinstance(file, FilePart) else file


def block_of(file: InputFile) -> ModuleBlock | None:
    """Return the block that `file` represents, or None for the module of a file."""
    return file.block if isinstance(file, FilePart) else None


def source_of(file: InputFile) -> Source:
    """Return the text of a file. Raises ProjectError if it is not valid UTF-8."""
    if isinstance(file, FilePart):
        return file.source
    try:
        return decode_source(file.data, file.display_path)
    except SourceError as error:
        raise ProjectError(str(error)) from None


def without_blocks(module: tree.Module) -> tree.Module:
    """Return the AST of a file's own module."""
    items = tuple(item for item in module.items if not isinstance(item, tree.ModuleDef))
    return module if len(items) == len(module.items) else replace(module, items=items)


def body_of(block: tree.ModuleDef) -> tree.Module:
    """Return the AST of a block's module."""
    return tree.Module(block.body.span, block.body.statements, block.doc)


def parts_of(file: InputFile) -> list[InputFile]:
    """Return the modules of a file: its own, then its blocks. A part is not split again."""
    if isinstance(file, FilePart) or not _HEADER.search(file.data):
        return [file]
    try:
        source = decode_source(file.data, file.display_path)
    except SourceError:
        # `parse_module` reports this.
        return [file]
    parsed, errors = parse(source)
    # The copies share the table of lines.
    source.line_starts()
    own = FilePart(file, file.relative, source, parsed, None)
    blocks = [
        _block_part(own, item)
        for item in parsed.items
        # A syntax error can leave a block without a name.
        if isinstance(item, tree.ModuleDef) and item.name
    ]
    for error in errors:
        part = next((p for p in blocks if p.block and p.block.contains(error.span.start)), own)
        part.errors.append(replace(error, source=part.source))
    return [own, *blocks]


def _block_part(own: FilePart, definition: tree.ModuleDef) -> FilePart:
    body = body_of(definition)
    tests = [item for item in body.items if isinstance(item, tree.TestBlock | tree.SetupBlock)]
    items = tuple(item for item in body.items if item not in tests)
    body = replace(body, items=items, lost=own.parsed.lost)
    block = ModuleBlock(definition.span, definition.name_span, definition.public)
    part = FilePart(own.file, _path_of(definition.name), copy(own.source), body, block)
    part.errors += (
        Diagnostic(
            "E0092",
            f"`{test.word}` is not allowed inside a module block",
            part.source,
            Span(test.span.start, test.span.start + len(test.word)),
            label="this would never run",
            helps=[f"move it to the top level of the file, and write `import {definition.name}`"],
        )
        for test in tests
    )
    return part


def _path_of(name: str) -> str:
    """Return `shop/tax_rate` for `Shop.TaxRate`. This is the inverse of `module_name`."""
    words = (re.sub("[A-Z]", lambda c: f"_{c[0].lower()}", part) for part in name.split("."))
    return "/".join(word.removeprefix("_") for word in words)


def split_inputs(inputs: Inputs) -> Inputs:
    """Return `inputs` with one file for each module."""
    files = split_files(inputs.files, is_single=inputs.single)
    if files != inputs.files:
        inputs = copy(inputs)
        inputs.files = files
    return inputs


def split_files(
    files: Iterable[InputFile],
    *,
    is_single: bool = False,
    split: Callable[[InputFile], list[InputFile]] = parts_of,
) -> list[InputFile]:
    """Return one file for each module of `files`, with unique module names.

    `is_single` means that the only file is the module `Main`, whatever its path. `split` can add a
    cache to `parts_of`.
    """
    parts = [part for file in files for part in split(file)]
    if not any(map(block_of, parts)):
        return parts
    return with_unique_names([*_without_conflicts(parts, is_single)])


def _without_conflicts(parts: list[InputFile], is_single: bool) -> Iterator[InputFile]:
    """Yield `parts`. A block whose name is taken gets an error, and a name that is free."""

    def key(part: InputFile) -> tuple[Package | None, str]:
        return part.package, module_name(part.relative.rpartition(PACKAGE_SEPARATOR)[2])

    owners = {key(part): part for part in parts if not (block_of(part) or is_single)}
    for number, part in enumerate(parts):
        if isinstance(part, FilePart) and part.block is not None:
            name = key(part)[1]
            owner = None if name == ENTRY else owners.setdefault(key(part), part)
            if owner is not part:
                errors = [*part.errors, _name_conflict(name, part.source, part.block, owner)]
                part = copy(part)
                part.relative, part.errors = f"{part.relative}/{number}", errors
        yield part


def _name_conflict(
    name: str, source: Source, block: ModuleBlock, owner: InputFile | None
) -> Diagnostic:
    """Return E0102 for a block. `owner` has the name already, or is None for the entry module."""
    label, labels = "the entry module has this name", []
    if isinstance(owner, FilePart) and owner.block is not None:
        label = "defined again here"
        labels = [Label(owner.block.name_span, "first definition", owner.source)]
    elif owner is not None:
        label = f"the file '{owner.relative}' has this module name"
    message = f"module `{name}` is already defined"
    helps = ["choose another name for the module block"]
    return Diagnostic("E0102", message, source, block.name_span, label, labels, helps=helps)
