"""Language server benchmark."""
