"""Wheels that link to the packages of the test environment, so that pip needs no network.

Each wheel has the real metadata of its package, and a `.pth` file instead of the code. pip resolves
dependencies and extras as usual, and a package is importable only once pip has installed it.
"""

from collections.abc import Mapping
from importlib.metadata import distributions
from pathlib import Path
from sysconfig import get_path
from zipfile import ZipFile

from packaging.utils import canonicalize_name

SITE_PACKAGES = Path(get_path("purelib"))


def write_wheel(directory: Path, name: str, version: str, files: Mapping[str, str]) -> None:
    """Write a wheel. `{info}` in the path of a file represents the `.dist-info` directory."""
    stem = f"{canonicalize_name(name).replace('-', '_')}-{version}"
    defaults = {
        "{info}/METADATA": f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n",
        "{info}/WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        "{info}/RECORD": "",
    }
    with ZipFile(directory / f"{stem}-py3-none-any.whl", "w") as wheel:
        for path, text in {**defaults, **files}.items():
            wheel.writestr(path.format(info=f"{stem}.dist-info"), text)


def link_test_environment(directory: Path) -> None:
    """Write a wheel for each installed package except Mesh into `directory`."""
    for package in distributions(path=[str(SITE_PACKAGES)]):
        name = package.name
        if name == "mesh-lang-py":
            continue
        links = directory / "links" / name
        links.mkdir(parents=True)
        record = package.read_text("RECORD") or ""
        for top in {line.partition(",")[0].partition("/")[0] for line in record.splitlines()}:
            if top not in ("", "..") and not top.endswith((".dist-info", ".pth")):
                (links / top).symlink_to(SITE_PACKAGES / top)
        files = {f"{name}.pth": f"{links}\n"}
        for file in "METADATA", "entry_points.txt":
            files[f"{{info}}/{file}"] = package.read_text(file) or ""
        write_wheel(directory, name, package.version, files)
