-module(mailbox).

-export([receive_within/2, receive_next/1]).

receive_within(Tag, Milliseconds) ->
    receive
        {Tag, Message} -> Message
    after Milliseconds -> error(timeout)
    end.

receive_next(Tag) ->
    receive_within(Tag, infinity).
