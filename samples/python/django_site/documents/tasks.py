"""The functions that the steps in pipeline/flow.mpl call."""

from django.db import connection
from documents.models import Document, Usage

from meshrt.python import current_step


def load(pk: int) -> str:
    return Document.objects.get(pk=pk).text


def save(pk: int, words: int) -> None:
    def write() -> None:
        Document.objects.filter(pk=pk).update(words=words)
        Usage.objects.create(words=words)

    current_step().transaction(connection, write)
