"""Calls Reads.GetCluster with grpcio, and prints the answer in hex: call.py ADDRESS NAME IDENTITY"""

import sys

import grpc

address, name, identity = sys.argv[1:]
with open(identity, "rb") as file:
    pem = file.read()
credentials = grpc.ssl_channel_credentials(pem, pem, pem)
options = [("grpc.ssl_target_name_override", name)]
with grpc.secure_channel(address, credentials, options) as channel:
    call = channel.unary_unary("/quorumcall.api.v1.Reads/GetCluster")
    print(call(b"", timeout=60, wait_for_ready=True).hex())
