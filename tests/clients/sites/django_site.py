"""The application for `gunicorn --preload`. It makes a call before the workers are forked."""

import os

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpRequest, HttpResponse
from django.urls import path
from journal import Journal

from tests.clients.history import recorded
from tests.clients.sites import CALL_TIMEOUT, PAUSE


def append(_request: HttpRequest | None, key: str, token: str) -> HttpResponse:
    with recorded(key, token) as returned:
        returned(Journal.append(key, token, PAUSE, timeout=CALL_TIMEOUT))
    return HttpResponse()


urlpatterns = [path("<key>/<token>", append)]

settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["127.0.0.1"])
application = get_wsgi_application()
append(None, "preload", f"preload-{os.getpid()}")
