"""What the language server costs somebody who types."""
