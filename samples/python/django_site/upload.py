"""A script that starts a run, as a view would."""

import django

django.setup()

from documents.models import Document  # noqa: E402
from pipeline.flow import count_words  # noqa: E402

document = Document.objects.create(text="an invoice for tea")
count_words.start(f"document-{document.pk}", document.pk).result(60_000)
document.refresh_from_db()
print(document.words)
