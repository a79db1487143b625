"""The settings of the web server and of the nodes."""

from pathlib import Path

import meshc.importer

BASE_DIR = Path(__file__).parent
meshc.importer.install(BASE_DIR / "pipeline")

INSTALLED_APPS = ["documents"]
DATABASES = {
    "default": {"ENGINE": "django.db.backends.sqlite3", "NAME": BASE_DIR / "site.db"},
    # Mesh's store. Add it only if Django reads the SQL views of entities.
    "mesh": {"ENGINE": "django.db.backends.sqlite3", "NAME": BASE_DIR / ".mesh/store.db"},
}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
