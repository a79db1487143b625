"""Database benchmark."""
