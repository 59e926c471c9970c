"""The checks of go_test.go for grpcio.

usage: client.py ENDPOINT IDLE_SECONDS PING_TIMEOUT_SECONDS [CA KEY CERT]
"""

import contextlib
import hashlib
import os
import pathlib
import queue
import sys
import time

import grpc

# grpcio-tools compiles these files, which it finds through PYTHONPATH.
rpc, rpc_services = grpc.protos_and_services("etcdserverpb/rpc.proto")
lock, lock_services = grpc.protos_and_services("v3lockpb/v3lock.proto")

REQUEST_LIMIT = 1536 << 10
PUT, DELETE = 0, 1

endpoint, idle_seconds, ping_timeout_seconds, *tls_files = sys.argv[1:]
options = {
    "grpc.enable_retries": 0,
    "grpc.max_receive_message_length": 64 << 20,
    "grpc.keepalive_time_ms": 200,
    "grpc.keepalive_timeout_ms": int(ping_timeout_seconds) * 1000,
    "grpc.http2.ping_timeout_ms": int(ping_timeout_seconds) * 1000,
    "grpc.http2.max_pings_without_data": 0,
}.items()
if tls_files:
    credentials = grpc.ssl_channel_credentials(*(pathlib.Path(name).read_bytes() for name in tls_files))
    channel = grpc.secure_channel(endpoint, credentials, options)
else:
    channel = grpc.insecure_channel(endpoint, options)
kv = rpc_services.KVStub(channel)


@contextlib.contextmanager
def expect_status(code, text=""):
    try:
        yield
    except grpc.RpcError as error:
        assert error.code() == code and text in error.details(), error
    else:
        raise AssertionError(f"expected {code}")


def put_and_read(key, value, **call_options):
    kv.Put(rpc.PutRequest(key=key, value=value), **call_options)
    assert kv.Range(rpc.RangeRequest(key=key), **call_options).kvs[0].value == value


def watch(prefix):
    create = rpc.WatchCreateRequest(key=prefix + b"/", range_end=prefix + b"0")
    requests = queue.Queue()
    requests.put(rpc.WatchRequest(create_request=create))
    responses = rpc_services.WatchStub(channel).Watch(iter(requests.get, None))
    assert next(responses).created
    return responses


def expect_event(responses, kind):
    assert [event.type for event in next(responses).events] == [kind]


def unary_calls():
    put_and_read(b"python/unary", b"value")


def gzip():
    put_and_read(b"python/gzip", b"gzip" * 50_000, compression=grpc.Compression.Gzip)


def errors():
    with expect_status(grpc.StatusCode.INVALID_ARGUMENT, "etcdserver: key is not provided"):
        kv.Put(rpc.PutRequest())
    with expect_status(grpc.StatusCode.UNIMPLEMENTED, "unknown method Größe for service etcdserverpb.KV"):
        channel.unary_unary("/etcdserverpb.KV/Größe")(b"")


def sizes():
    key = b"python/large"
    with expect_status(grpc.StatusCode.INVALID_ARGUMENT, "etcdserver: request is too large"):
        kv.Put(rpc.PutRequest(key=key, value=bytes(REQUEST_LIMIT + 1)))
    with expect_status(grpc.StatusCode.RESOURCE_EXHAUSTED, "larger than max"):
        kv.Put(rpc.PutRequest(key=key, value=bytes(2 * REQUEST_LIMIT)))
    value = os.urandom(REQUEST_LIMIT - 1024)
    put_and_read(key, value)
    large = kv.Txn(rpc.TxnRequest(success=[rpc.RequestOp(request_range=rpc.RangeRequest(key=key))] * 8))
    assert [part.response_range.kvs[0].value for part in large.responses] == [value] * 8


def deadline_and_cancellation():
    locks, request = lock_services.LockStub(channel), lock.LockRequest(name=b"python/lock")
    locks.Lock(request)
    responses = watch(b"python/lock")
    waiting = locks.Lock.future(request)
    expect_event(responses, PUT)
    assert waiting.cancel()
    expect_event(responses, DELETE)
    with expect_status(grpc.StatusCode.DEADLINE_EXCEEDED):
        locks.Lock(request, timeout=0.2)


def lease_keep_alive():
    leases = rpc_services.LeaseStub(channel)
    lease = leases.LeaseGrant(rpc.LeaseGrantRequest(TTL=600))
    renewals = leases.LeaseKeepAlive(iter([rpc.LeaseKeepAliveRequest(ID=lease.ID)] * 3))
    assert [(renewal.ID, renewal.TTL) for renewal in renewals] == [(lease.ID, 600)] * 3


def snapshot():
    data = b"".join(part.blob for part in rpc_services.MaintenanceStub(channel).Snapshot(rpc.SnapshotRequest()))
    assert hashlib.sha256(data[:-32]).digest() == data[-32:]


def concurrent_calls():
    responses = watch(b"python/many")
    calls = {key: kv.Put.future(rpc.PutRequest(key=key)) for key in (b"python/many/%d" % i for i in range(200))}
    revisions = {key: call.result().header.revision for key, call in calls.items()}
    watched = {}
    while len(watched) < len(calls):
        watched.update((event.kv.key, event.kv.mod_revision) for event in next(responses).events)
    assert watched == revisions


def keepalive_pings():
    responses = watch(b"python/pings")
    time.sleep(int(idle_seconds))
    put_and_read(b"python/pings/1", b"value")
    expect_event(responses, PUT)


def graceful_stop():
    responses = watch(b"python/stop")
    print("waiting for the stop", flush=True)
    with expect_status(grpc.StatusCode.UNAVAILABLE):
        next(responses)


for check in (
    unary_calls,
    gzip,
    errors,
    sizes,
    deadline_and_cancellation,
    lease_keep_alive,
    snapshot,
    concurrent_calls,
    keepalive_pings,
    graceful_stop,
):
    print(check.__name__, flush=True)
    check()
channel.close()
print("all passed")
