"""The PostgreSQL driver. It uses psycopg's non-blocking libpq binding, with the socket in the
reactor.

    lazy_open            the import of psycopg on first use
    connecting           connection set-up
    results              result rows and server errors
    prepared_statements  the prepared-statement cache
    session              a connection that processes share
    listener             LISTEN and NOTIFY as messages
"""
