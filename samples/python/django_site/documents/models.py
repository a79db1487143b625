"""The documents, and the record of their usage."""

from django.db import models


class Document(models.Model):
    text = models.TextField()
    words = models.IntegerField(null=True)


class Usage(models.Model):
    words = models.IntegerField()
