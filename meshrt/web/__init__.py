"""Network servers and clients.

http       the HTTP/1.1 server
websocket  the WebSocket server and client
watches    the values of a watch for browsers
tcp        the TCP server and client
client     the HTTP client
headers    the header map of a response
"""
