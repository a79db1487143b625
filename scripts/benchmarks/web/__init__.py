"""HTTP and WebSocket server benchmark."""
