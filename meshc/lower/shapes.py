"""Shapes: the digests of field types in the serialized names of structs, fields and variants."""

from meshc.syntax.builder.decorators import FORMER_BUILT_IN_SUMS
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.digests import digest


def struct_shape(info: StructInfo) -> str:
    """Return the digest of the required fields of a struct, or "" if it has none."""
    stored, optional = info.stored_fields, info.optional_fields
    required = {stored.get(n, n): type_ for n, type_ in info.fields.items() if n not in optional}
    return digest(info.variables, required)


def optional_shapes(info: StructInfo) -> dict[str, str]:
    """Return the digest of each optional field of a struct, by its source name."""
    stored = info.stored_fields
    return {
        name: digest(info.variables, {stored.get(name, name): info.fields[name]})
        for name in info.optional_fields
    }


def variant_shape(info: SumInfo, variant: str) -> str:
    """Return the digest of the payload of a variant, or "" if it has none."""
    if info.stored_name in FORMER_BUILT_IN_SUMS:
        # The variants of a built-in type were stored without a digest.
        return ""
    # Pad the positions with zeros so that they sort numerically.
    parts = {f"{at:03}": type_ for at, type_ in enumerate(info.variants[variant].payload)}
    return digest(info.variables, parts)
