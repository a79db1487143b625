"""The check that a module determines the types of its own fields (E0094).

A field may omit its annotation or its type arguments, as in `items :: List`. The code of the module
must then determine the rest. Otherwise the first importer would choose the type for all others.
"""

from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.print import show
from meshc.types.terms.term import ERROR, INT, free_variables, substitute


def check_open_fields(cx: Context) -> None:
    """Report each field and payload whose type is not completely known after inference."""
    # After another error, the code that would determine the type may be missing.
    has_other_errors = cx.errors > 0
    for info in cx.world.current.types.values():
        if not isinstance(info, StructInfo | SumInfo):
            continue
        for description, type_, span in info.components():
            unknown = [part for part in free_variables([type_]) if part not in info.variables]
            if unknown and not has_other_errors:
                example = show(substitute(type_, dict.fromkeys(unknown, INT)))
                cx.error(
                    "E0094",
                    f"cannot infer the type of {description} in `{info.name}`",
                    span,
                    label="no code in this module determines this type completely",
                    helps=[
                        f"write the whole type, such as `{example}`, or add a type parameter to "
                        f"`{info.name}`"
                    ],
                )
            for variable in unknown:
                # The importers must not report the consequences.
                variable.ref = ERROR
