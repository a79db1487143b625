"""Terms: the format of Mesh values between nodes and in the store.

primitives  the types that terms share with the messages of the wire protocol
codec       the encoder and the decoder
functions   the terms of function values, which only nodes exchange
key_pids    the terms of the pids of keys
stored      the codec for the store, which rejects pids
size        the limits for the bytes and the elements of a value
type_check  type checks of the terms of an untrusted sender
digest      comparison of serialized values across builds
"""
